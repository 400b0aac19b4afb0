version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      # Other tokens would change existing indices: see "Keep the promise" in docs/internals/release.md.
      analysis:
        patterns: ["org.apache.lucene:*", "com.ibm.icu:*", "org.opensearch:*"]
      others:
        update-types: [minor, patch]
  - package-ecosystem: npm
    directory: /testing/api/src/test/js
    schedule: {interval: monthly}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
