# A cluster for a laptop, without logins: docker compose up. Only this machine reaches it, at http://127.0.0.1:9200/_console/.
# The images come from `make images`, or from `docker load` of a release.
x-node: &node
  restart: unless-stopped
  stop_grace_period: 1m
  mem_limit: 1536m

x-settings: &settings
  DIAGON_SECURITY_ALLOW_INSECURE_NETWORK: "true"
  DIAGON_MASTERS: master:9301

services:
  master:
    <<: *node
    image: diagon-master:1.1.0
    mem_limit: 768m
    environment: {<<: *settings, DIAGON_NODE_HOST: master}
    volumes: ["master:/var/lib/diagon"]
  data-node:
    <<: *node
    image: diagon-datanode:1.1.0
    depends_on: [master]
    environment: {<<: *settings, DIAGON_NODE_HOST: data-node, DIAGON_PATH_REPO: /var/lib/diagon/repositories}
    volumes: ["data:/var/lib/diagon"]
  coordinator:
    <<: *node
    image: diagon-coordinator:1.1.0
    depends_on: [data-node]
    environment: {<<: *settings, DIAGON_NODE_HOST: coordinator, DIAGON_MASTERHTTP: "http://master:9300"}
    ports: ["127.0.0.1:9200:9200"]

volumes:
  master:
  data:
