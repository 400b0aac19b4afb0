title: Requests that only Diagon answers
text: They get an error from OpenSearch.
differences:
  sort-mode-of-integers:
    case: Sorting by an integer field with the mode `avg`, `sum` or `median`
    opensearch: may fail
    diagon: works
    why: fails
    index:
      mapping: {"number": {"type": "integer"}}
      documents: [{}, {"number": [3, 5]}, {"number": [1, 3]}, {"number": [4, 6]}, {"number": [2, 4]}, {"number": [5, 7]}]
    request: POST /sort-mode-of-integers/_search
    body: {"size": 1, "sort": [{"number": {"mode": "avg"}}]}
    shows: {at: status, opensearch: 500, diagon: 200}

  sort-by-unsigned-long-and-scaled-float:
    case: Sorting by an `unsigned_long` or a `scaled_float` with several values
    opensearch: may fail
    diagon: works
    why: fails
    index:
      mapping: {"scaled": {"type": "scaled_float", "scaling_factor": 4}}
      documents: [{}, {"scaled": [3, 5]}, {"scaled": [1, 3]}, {"scaled": [4, 6]}, {"scaled": [2, 4]}, {"scaled": [5, 7]}]
    request: POST /sort-by-unsigned-long-and-scaled-float/_search
    body: {"size": 1, "_source": false, "sort": ["scaled"]}
    shows: {at: status, opensearch: 500, diagon: 200}

  missing-date-nanos-in-sort:
    case: Sorting several shards by a `date_nanos` in descending order, if documents have no value
    opensearch: may never answer
    diagon: works
    why: fails
    no_request: OpenSearch never answers. Sort the index `sharded` by `precise` in descending order, with `size` 2 and a term query for the `number` 7

  geo-bounds-without-documents:
    case: '`geo_bounds` in a bucket without documents'
    opensearch: may fail
    diagon: has no bounds
    why: fails
    request: POST /sharded/_search
    body: {"size": 0, "aggs": {"a": {"range": {"field": "price", "ranges": [{"to": 0}, {"to": 20}]}, "aggs": {"b": {"geo_bounds": {"field": "place"}}}}}}
    shows: {at: /_shards/failed, opensearch: 1, diagon: 0}

  internal-errors:
    case: Searches that end with an exception of Java in OpenSearch, such as `bucket_sort` by the `_key` of a `geotile_grid`
    opensearch: fail
    diagon: work, or get status 400
    why: fails
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"geotile_grid": {"field": "place"}, "aggs": {"s": {"bucket_sort": {"sort": ["_key"]}}}}}}
    shows: {at: status, opensearch: 500, diagon: 200}

  intervals-without-tokens:
    case: An `intervals` query with a rule whose text has no tokens, such as stop words
    opensearch: may fail
    diagon: the rule matches nothing
    why: fails
    request: POST /small/_search
    body: {"_source": false, "query": {"intervals": {"title.english": {"all_of": {"intervals": [{"match": {"query": "the"}}, {"match": {"query": "fox"}}]}}}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  script-for-excluded-documents:
    case: A script in `must_not` or with `explain` that fails for documents that other clauses exclude
    opensearch: may fail
    diagon: works
    why: fails
    request: POST /small/_search
    body: {
      "_source": false, "explain": true,
      "query": {"bool": {"should": [
        {"match_all": {}}, {"bool": {"filter": {"exists": {"field": "flag"}}, "must": {"script": {"script": "doc['flag'].value"}}}}]}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  compilation-rate:
    case: '`script.max_compilations_rate`'
    opensearch: limits compilations
    diagon: there is no such limit
    why: fails
    no_request: the tests turn the limit off in OpenSearch, because they compile thousands of scripts

  percolator-with-rank-features:
    case: A `rank_feature` query on a feature of a `rank_features` field inside a percolator field
    opensearch: rejected
    diagon: accepted
    why: fails
    request: POST /stored/_doc
    body: {"query": {"rank_feature": {"field": "topics.a"}}}
    shows: {at: status, opensearch: 400, diagon: 201}

  type-of-mixed-array:
    case: An array, or several percolated documents, with a new field whose values suggest two types, such as `["x", "2020-01-01"]`
    opensearch: rejected
    diagon: the first value decides the type
    why: fails
    index:
      mapping: {}
    request: PUT /type-of-mixed-array/_doc/0
    body: {"mixed": ["x", "2020-01-01"]}
    shows: {at: status, opensearch: 400, diagon: 201}

  remove-with-dotted-names:
    case: '`remove` with `exclude_field`, and `remove_by_pattern`, if a name in the document contains a dot'
    opensearch: fail
    diagon: work
    why: fails
    request: POST /_ingest/pipeline/_simulate
    body: {"pipeline": {"processors": [{"remove": {"exclude_field": "a"}}]}, "docs": [{"_source": {"a": 1, "b.c": 2}}]}
    shows: {at: /docs/0/error/type, opensearch: "illegal_argument_exception", diagon: null}

  foreach-without-list:
    case: '`foreach` in a simulation, if the field is missing or no list'
    opensearch: the whole request fails
    diagon: the document fails
    why: fails
    request: POST /_ingest/pipeline/_simulate
    body: {"pipeline": {"processors": [{"foreach": {"field": "missing", "processor": {"drop": {}}}}]}, "docs": [{"_source": {"a": 1}}]}
    shows: {at: status, opensearch: 400, diagon: 200}

  unsearchable-metadata-fields:
    case: Queries and aggregations on `_source`, `_version` and `_field_names`, and phrase prefixes and `missing` on other metadata fields
    opensearch: rejected
    diagon: the first three are like fields that are not mapped
    why: fails
    request: POST /small/_search
    body: {"query": {"term": {"_version": 1}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  exists-on-derived-field:
    case: '`exists` and geo aggregations on a derived field'
    opensearch: fail, or match nothing
    diagon: work
    why: fails
    request: POST /small/_search
    body: {"_source": false, "derived": {"d": {"type": "long", "script": "emit(1)"}}, "query": {"exists": {"field": "d"}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 4}

  exclusions-in-snapshots:
    case: A snapshot or a restore that excludes a missing index, or excludes after `_all` or a name
    opensearch: fails, so a backup stops when an excluded index is deleted. A restore ignores `expand_wildcards`
    diagon: takes the other indices, and follows `expand_wildcards`
    why: fails
    before:
      - request: PUT /_snapshot/exclusions
        body: {"type": "fs", "settings": {"location": "exclusions"}}
    request: PUT /_snapshot/exclusions/one?wait_for_completion=true
    body: {"indices": "small*,-missing"}
    after:
      - request: DELETE /_snapshot/exclusions/*
      - request: DELETE /_snapshot/exclusions
    shows: {at: status, opensearch: 404, diagon: 200}

  multi-fields-of-versions:
    case: A `version` field with multi-fields
    opensearch: its shards fail when the mapping changes, and writes that are repeated then count twice in scores
    diagon: works
    why: fails
    no_request: The shards recover at once, and the scores depend on the moment of the failure.

  fields-of-odd-values:
    case: '`fields` with several points in each of several objects, or with a malformed value in a disabled or nested object'
    opensearch: the search fails
    diagon: returns the valid values
    why: fails
    index:
      mapping: {"o.p": {"type": "geo_point"}}
      documents: [{"o": [{"p": "1,2"}, {"p": ["1,2", "3,4"]}]}]
    request: POST /fields-of-odd-values/_search
    body: {"fields": ["o.p"]}
    shows: {at: status, opensearch: 400, diagon: 200}

  statistics-of-closed-indices:
    case: '`_cat/shards`, `_validate/query?ignore_unavailable` and `_data_stream/NAME/_stats` with a closed index, and the last with `_all`'
    opensearch: fails
    diagon: answers
    why: fails
    index: {mapping: {}}
    before:
      - request: POST /statistics-of-closed-indices/_close
    request: GET /_cat/shards/statistics-of-closed-indices
    shows: {at: status, opensearch: 400, diagon: 200}

  point-in-time-without-indices:
    case: A point in time for a pattern that matches no index
    opensearch: fails with a `null_pointer_exception`
    diagon: has no documents
    why: fails
    request: POST /none*/_search/point_in_time?keep_alive=1s
    shows: {at: status, opensearch: 400, diagon: 200}

  deletion-of-hidden-indices:
    case: '`DELETE /*?expand_wildcards=all` beside a data stream'
    opensearch: fails at its write index
    diagon: leaves the backing indices, unless the pattern begins with a dot
    why: fails
    before:
      - request: PUT /_index_template/beside
        body: {"index_patterns": "beside", "data_stream": {}}
      - request: PUT /_data_stream/beside
    request: DELETE /*-beside-0*?expand_wildcards=all
    after:
      - request: DELETE /_data_stream/beside
      - request: DELETE /_index_template/beside
    shows: {at: status, opensearch: 400, diagon: 200}

  ranges-of-wildcards:
    case: A `range` query on a `wildcard` field
    opensearch: fails with the reason `TODO`
    diagon: works
    why: fails
    index:
      mapping: {"w": {"type": "wildcard"}}
      documents: [{"w": "fox"}]
    request: POST /ranges-of-wildcards/_search
    body: {"query": {"range": {"w": {"gte": "f"}}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  text-queries-on-keywords:
    case: '`match_phrase_prefix` on a `keyword` or `wildcard` field, `fuzzy` on a `wildcard` field, and a phrase that can be answered without the positions that its field lacks'
    opensearch: rejected
    diagon: work
    why: fails
    request: POST /small/_search
    body: {"query": {"match_phrase_prefix": {"tag": "re"}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  missing-without-doc-values:
    case: The aggregation `missing` on a field without doc values
    opensearch: rejected
    diagon: works
    why: fails
    request: POST /small/_search
    body: {"aggs": {"a": {"missing": {"field": "title"}}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  odd-values-in-documents:
    case: 'A `null` for a new field by `copy_to` or under `strict_allow_templates`; several values of a range with `include_in_parent`, under `disable_objects`, or of a `completion` that other fields copy; base64 without padding; `index_prefixes` in an included nested object; `search_as_you_type` or `term_vector` with `index: false`'
    opensearch: rejects the document
    diagon: indexes it
    why: fails
    index:
      mapping: {"a": {"type": "text", "copy_to": "new"}}
    request: POST /odd-values-in-documents/_doc
    body: {"a": null}
    shows: {at: status, opensearch: 400, diagon: 201}

  phrases-without-source:
    case: A phrase on a `match_only_text` in an index without `_source`
    opensearch: rejected
    diagon: works
    why: fails
    before:
      - {request: PUT /phrases-without-source, body: {"mappings": {"_source": {"enabled": false}, "properties": {"t": {"type": "match_only_text"}}}}}
      - {request: "PUT /phrases-without-source/_doc/0?refresh", body: {"t": "a b"}}
    request: POST /phrases-without-source/_search
    body: {"query": {"match_phrase": {"t": "a b"}}}
    shows: {at: /hits/total/value, opensearch: null, diagon: 1}

  percolated-highlights-without-source:
    case: Highlights of `percolate` in an index without `_source`
    opensearch: rejected
    diagon: work
    why: fails
    before:
      - {request: PUT /percolated-highlights-without-source, body: {"mappings": {"_source": {"enabled": false}, "properties": {"q": {"type": "percolator"}, "t": {"type": "text"}}}}}
      - {request: "PUT /percolated-highlights-without-source/_doc/0?refresh", body: {"q": {"term": {"t": "a"}}}}
    request: POST /percolated-highlights-without-source/_search
    body: {"query": {"percolate": {"field": "q", "document": {"t": "a"}}}, "highlight": {"fields": {"t": {}}}}
    shows: {at: status, opensearch: 400, diagon: 200}
