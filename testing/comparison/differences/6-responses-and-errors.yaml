title: Shapes of responses, and errors
text: The results are the same. Formats, statistics, statuses or texts differ.
differences:
  doc-in-sort:
    case: The sort values of `_doc` in an index with nested objects
    opensearch: count the nested documents
    diagon: count only documents
    why: chance
    request: POST /small/_search
    body: {"_source": false, "size": 1, "sort": ["_doc"]}
    shows: {at: /hits/hits/0/sort/0, opensearch: 1, diagon: 0}

  ip-range-without-documents:
    case: '`ip_range` in a bucket without documents'
    opensearch: has no buckets
    diagon: has all buckets
    why: wrong
    request: POST /small/_search
    body: {
      "size": 0,
      "aggs": {"a": {"histogram": {"field": "price", "interval": 10}, "aggs": {"r": {"ip_range": {"field": "address", "ranges": [{"to": "10.0.0.9"}]}}}}}}
    shows: {at: /aggregations/a/buckets/2/r/buckets/0, opensearch: null, diagon: {"key": "*-10.0.0.9", "to": "10.0.0.9", "doc_count": 0}}

  meta-of-empty-filters:
    case: '`filters` and `adjacency_matrix` with a query that is rewritten, such as a `terms` lookup'
    opensearch: have an empty `meta`
    diagon: have no `meta`
    why: wrong
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"adjacency_matrix": {"filters": {"x": {"terms": {"tag": {"index": "small", "id": "0", "path": "tag"}}}}}}}}
    shows: {at: /aggregations/a/meta, opensearch: {}, diagon: null}

  aggregations-of-failed-search:
    case: Aggregations of a search whose shards all fail or match nothing
    opensearch: may be missing
    diagon: are empty
    why: chance
    request: POST /small,stored/_search?pre_filter_shard_size=1
    body: {"query": {"bool": {"filter": [{"term": {"_index": "small"}}, {"term": {"number": "abc"}}]}}, "aggs": {"a": {"max": {"field": "price"}}}}
    shows: {at: /aggregations, opensearch: null, diagon: {"a": {"value": null}}}

  order-of-matched-queries:
    case: The order of `matched_queries`
    opensearch: any order
    diagon: that of the query
    why: chance
    request: POST /small/_search
    body: {
      "_source": false, "size": 1,
      "query": {"bool": {"filter": [{"match_all": {"_name": "b"}}, {"match_all": {"_name": "a"}}, {"match_all": {"_name": "c"}}]}}}
    shows: {at: /hits/hits/0/matched_queries/0, opensearch: "a", diagon: "b"}

  texts-of-explanations:
    case: The texts of an `_explanation`
    opensearch: name Lucene's queries
    diagon: similar, and the numbers are the same
    why: engine
    request: POST /small/_search
    body: {"_source": false, "size": 1, "explain": true, "query": {"range": {"number": {"gte": 1}}}}
    shows: {at: /hits/hits/0/_explanation/description, opensearch: "Approximate(number:[1 TO 2147483647])", diagon: "ConstantScore(number:[1 TO *])"}

  requests-of-verbose-pipeline:
    case: The requests that `verbose_pipeline` shows
    opensearch: have all defaults and the URL parameters
    diagon: are the body as it was sent, with the changes of the processors
    why: engine
    request: POST /small/_search?verbose_pipeline=true
    body: {"query": {"match_all": {}}, "search_pipeline": {"request_processors": [{"oversample": {"sample_factor": 2}}]}}
    shows: {at: /processor_results/0/input_data/query/match_all/boost, opensearch: 1.0, diagon: null}

  missing-stored-field:
    case: '`params._fields[…].empty` in a document without the field'
    opensearch: the script fails
    diagon: is true
    why: fails
    request: POST /small/_search
    body: {"script_fields": {"a": {"script": "params._fields['tag'].empty"}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  skipped-shards:
    case: '`pre_filter_shard_size`'
    opensearch: skips shards by ranges of dates
    diagon: skips shards by all ranges
    why: engine
    request: POST /sharded/_search?pre_filter_shard_size=1
    body: {"size": 0, "query": {"range": {"number": {"gte": 100}}}}
    shows: {at: /_shards/skipped, opensearch: 0, diagon: 2}

  reduce-phases:
    case: '`num_reduce_phases`'
    opensearch: also counts merges of hits
    diagon: counts the full batches of aggregations on the coordinator
    why: engine
    request: POST /sharded/_search?batched_reduce_size=2
    body: {"_source": false}
    shows: {at: /num_reduce_phases, opensearch: 2, diagon: null}

  version-of-browser:
    case: The version of a browser without a minor version
    opensearch: may end with a dot, such as `118.0.`
    diagon: '`118.0`'
    why: wrong
    request: POST /_ingest/pipeline/_simulate
    body: {
      "pipeline": {"processors": [{"user_agent": {"field": "agent"}}]},
      "docs": [{"_source": {"agent": "Mozilla/5.0 (X11; Linux x86_64; rv:109.0) Gecko/20100101 Firefox/118.0"}}]}
    shows: {at: /docs/0/doc/_source/user_agent/version, opensearch: "118.0.", diagon: "118.0"}

  search-backpressure:
    case: '`search_backpressure.mode: enforced`'
    opensearch: an overloaded node cancels its most expensive searches
    diagon: no effect; long searches get a low priority, and groups share CPU and memory
    why: engine
    no_request: depends on the load of the machine

  invalid-alias-filter:
    case: An alias filter with an invalid value, such as `abc` for a `long` field
    opensearch: the alias is rejected
    diagon: searches through the alias fail
    why: fails
    request: PUT /small/_alias/invalid
    body: {"filter": {"term": {"number": "abc"}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  texts-of-errors:
    case: The `reason` and the `caused_by` of an error, and the order of its root causes
    opensearch: name exceptions of Java
    diagon: often other texts, and fewer causes
    why: engine
    request: POST /small/_search
    body: {"_source": false, "query": {"term": {"number": "abc"}}}
    shows: {at: /error/caused_by/type, opensearch: "query_shard_exception", diagon: null}

  java-errors-in-ingest:
    case: Errors that are exceptions of Java, such as a regular expression without the group of a replacement
    opensearch: their Java class is the type, often with status 500
    diagon: '`illegal_argument_exception`'
    why: fails
    request: POST /_ingest/pipeline/_simulate
    body: {"pipeline": {"processors": [{"gsub": {"field": "a", "pattern": "x", "replacement": "$1"}}]}, "docs": [{"_source": {"a": "x"}}]}
    shows: {at: /docs/0/error/type, opensearch: "index_out_of_bounds_exception", diagon: "illegal_argument_exception"}

  buckets-path-to-no-number:
    case: A `buckets_path` to something that is no number
    opensearch: status 500
    diagon: status 400
    why: fails
    request: POST /small/_search
    body: {
      "size": 0, "aggs": {"a": {"histogram": {"field": "price", "interval": 10}, "aggs": {"t": {"top_hits": {}}, "d": {"derivative": {"buckets_path": "t"}}}}}}
    shows: {at: status, opensearch: 500, diagon: 400}

  bucket-sort-in-single-bucket:
    case: '`bucket_sort` in an aggregation with a single bucket'
    opensearch: status 500
    diagon: status 400
    why: fails
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"filter": {"match_all": {}}, "aggs": {"s": {"bucket_sort": {"size": 1}}}}}}
    shows: {at: status, opensearch: 500, diagon: 400}

  texts-of-unsigned-longs:
    case: '`min_as_string`, `to_as_string` and similar members for an `unsigned_long`'
    opensearch: some are numbers
    diagon: all are strings
    why: wrong
    index:
      mapping: {"n": {"type": "unsigned_long"}}
      documents: [{"n": 1}]
    request: POST /texts-of-unsigned-longs/_search
    body: {"aggs": {"a": {"stats": {"field": "n"}}}}
    shows: {at: /aggregations/a/min_as_string, opensearch: 1.0, diagon: "1.0"}

  hdr-with-negative-values:
    case: '`percentiles` and `percentile_ranks` of negative values with `hdr`'
    opensearch: status 500
    diagon: status 400
    why: fails
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"percentiles": {"field": "number", "hdr": {}}}}}
    shows: {at: status, opensearch: 500, diagon: 400}

  failing-analyzers:
    case: An analyzer that throws an exception, such as a `mapping` with an invalid rule
    opensearch: often status 500
    diagon: status 400
    why: fails
    request: POST /_analyze
    body: {"tokenizer": "keyword", "char_filter": [{"type": "mapping", "mappings": ["x"]}], "text": "a"}
    shows: {at: status, opensearch: 500, diagon: 400}

  too-many-tokens:
    case: '`_analyze` with more tokens than `index.analyze.max_token_count`'
    opensearch: status 500
    diagon: status 400
    why: fails
    index:
      settings: {"analyze.max_token_count": 1}
      mapping: {}
    request: POST /too-many-tokens/_analyze
    body: {"text": "a b"}
    shows: {at: status, opensearch: 500, diagon: 400}

  spans-without-positions:
    case: '`intervals` and span queries on a field without positions, or with too many terms'
    opensearch: status 500
    diagon: status 400
    why: fails
    request: POST /small/_search
    body: {"_source": false, "query": {"span_near": {"clauses": [{"span_term": {"tag": "red"}}, {"span_term": {"tag": "blue"}}]}}}
    shows: {at: status, opensearch: 500, diagon: 400}

  first-error-of-a-query-string:
    case: A query string with several errors
    opensearch: reports the first, or that of any field
    diagon: reports an error of syntax first, then the fields by name
    why: fails
    request: POST /small/_search
    body: {"query": {"query_string": {"query": "at:x body:y [", "lenient": false}}}
    shows: {at: /error/root_cause/0/type, opensearch: "parse_exception", diagon: "query_shard_exception"}

  status-of-a-refused-expression:
    case: An index expression that both refuse, mostly one with several faults
    opensearch: status 400 or 404; `_cluster/health` answers red
    diagon: may report another fault, with the other status
    why: engine
    index: {mapping: {}}
    before:
      - request: POST /status-of-a-refused-expression/_close
    request: GET /status-of-a-refused-expression,none*/_search?expand_wildcards=none
    shows: {at: status, opensearch: 400, diagon: 404}

  hidden-multi-fields:
    case: Patterns in `fields`, and term vectors, with `index_phrases`, `index_prefixes` or `search_as_you_type`
    opensearch: also return fields such as `_index_phrase`
    diagon: may leave them out
    why: engine
    index:
      mapping: {"t": {"type": "text", "index_phrases": true}}
      documents: [{"t": "a"}]
    request: POST /hidden-multi-fields/_search
    body: {"fields": ["t*"]}
    shows: {at: /hits/hits/0/fields/t._index_phrase/0, opensearch: "a", diagon: null}
