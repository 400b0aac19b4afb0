apiVersion: v2
name: diagon
description: Diagon Search, a distributed search engine with the REST API of OpenSearch
type: application
version: 1.1.0
appVersion: "1.1.0"
kubeVersion: ">=1.20.0-0"
keywords:
  - search
  - full-text search
  - aggregations
  - opensearch
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/category: database
