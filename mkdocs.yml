# For `make docs`. scripts/docs collects the pages.
site_name: Diagon Search
docs_dir: target/docs/pages
site_dir: target/docs/site
strict: true # a broken link fails the build
use_directory_urls: false
theme: {name: material, font: false}
markdown_extensions:
  - pymdownx.superfences
  - toc: {permalink: true}
