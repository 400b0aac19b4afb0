title: Requests that Diagon refuses
text: They work in OpenSearch, and get an error from Diagon.
differences:
  script-in-filter-aggregation:
    case: A script in the query of a `filter` or `filters` aggregation, or in a `post_filter` beside aggregations
    opensearch: runs for the hits
    diagon: runs for all documents, so it has to check for missing values
    request: POST /small/_search
    body: {"size": 0, "query": {"exists": {"field": "flag"}}, "aggs": {"a": {"filter": {"script": {"script": "doc['flag'].value"}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  function-score-before-post-filter:
    case: A `function_score` that fails for a document that the `post_filter` leaves out, beside aggregations
    opensearch: works
    diagon: fails
    request: POST /small/_search
    body: {
      "query": {"function_score": {"field_value_factor": {"field": "number"}}}, "post_filter": {"term": {"number": 7}},
      "aggs": {"a": {"max": {"field": "price"}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  error-beside-clause-without-matches:
    case: An error in a clause of a compound query, beside a required clause that cannot match, such as a range of dates that no document is in
    opensearch: may be ignored
    diagon: is returned
    request: POST /small/_search
    body: {"_source": false, "query": {"bool": {"must": {"term": {"number": "abc"}}, "filter": {"range": {"at": {"gte": "2030-01-01"}}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  failure-of-shard-without-matches:
    case: A search that fails on some shards, and whose query matches nothing on some
    opensearch: may skip the shards without matches, and counts them as successful
    diagon: returns their failures, or fails as a whole
    request: POST /small,stored/_search?pre_filter_shard_size=1
    body: {"_source": false, "query": {"bool": {"filter": [{"range": {"at": {"gte": "2020-01-01"}}}, {"term": {"number": "abc"}}]}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  terms-lookup-with-query:
    case: A `terms` lookup with a `query` instead of an `id`
    opensearch: uses the documents that match
    diagon: rejected
    request: POST /small/_search
    body: {"_source": false, "query": {"terms": {"tag": {"index": "small", "path": "tag", "query": {"term": {"number": 7}}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  terms-ordered-by-sampler:
    case: Ordering `terms` by `children`, `parent` or a sampler
    opensearch: by its document count
    diagon: rejected
    request: POST /small/_search
    body: {
      "size": 0,
      "aggs": {"a": {"terms": {"field": "tag", "order": {"s": "desc"}}, "aggs": {"s": {"sampler": {}, "aggs": {"m": {"max": {"field": "price"}}}}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  moving-avg-with-minimize:
    case: '`moving_avg` with `minimize`, which is the default of `holt_winters`'
    opensearch: fits the model by a random search
    diagon: rejected
    request: POST /small/_search
    body: {
      "size": 0,
      "aggs": {"a": {"histogram": {"field": "price", "interval": 5}, "aggs": {"m": {"moving_avg": {"buckets_path": "_count", "model": "holt_winters"}}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  path-in-flat-object:
    case: Sorting and aggregations by a path in a `flat_object`
    opensearch: work, with buckets that are no values
    diagon: rejected
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"terms": {"field": "flat.a"}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  leading-span-gap:
    case: A `span_near` query that begins with a `span_gap`
    opensearch: works
    diagon: rejected
    request: POST /small/_search
    body: {"_source": false, "query": {"span_near": {"in_order": true, "clauses": [{"span_gap": {"title": 1}}, {"span_term": {"title": "fox"}}]}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  doc-values-of-shapes:
    case: Doc values of a `geo_shape` field in `docvalue_fields`
    opensearch: its bounding box and centroid
    diagon: rejected
    request: POST /small/_search
    body: {"_source": false, "docvalue_fields": ["area"]}
    shows: {at: status, opensearch: 200, diagon: 400}

  limits-of-scripts:
    case: A script that computes for seconds or allocates hundreds of megabytes
    opensearch: runs
    diagon: fails, see [limits](../guides/scripts.md#limits)
    request: POST /_scripts/painless/_execute
    body: {"script": {"source": "long sum = 0; for (int i = 0; i < 300; i++) { sum += new byte[1000000].length } return sum"}}
    shows: {at: status, opensearch: 200, diagon: 400}

  classes-of-scripts:
    case: '`MessageFormat`, `ChoiceFormat`, `Formatter`, `AttributedString`, `Bidi`, `RuleBasedCollator`, `Observable`, `Pattern.asPredicate`, `Matcher.usePattern`, `DecimalFormat.setParseBigDecimal`'
    opensearch: available
    diagon: a compile error
    request: POST /_scripts/painless/_execute
    body: {"script": {"source": "new Formatter().format('%s', new def[] {1}).toString()"}}
    shows: {at: status, opensearch: 200, diagon: 400}

  method-references:
    case: A reference to a method whose cost is not known to be small, such as `String::format` or `list::contains`
    opensearch: works
    diagon: a compile error; a lambda works
    request: POST /_scripts/painless/_execute
    body: {"script": {"source": "def texts = ['%s': new def[] {1}]; texts.replaceAll(String::format); texts"}}
    shows: {at: status, opensearch: 200, diagon: 400}

  term-statistics-in-scripts:
    case: '`termFreq`, `totalTermFreq`, `sumTotalTermFreq`, `explanation.set`, `params._fields`'
    opensearch: available
    diagon: not available; `explanation` is null
    request: POST /small/_search
    body: {"_source": false, "query": {"script_score": {"query": {"match_all": {}}, "script": {"source": "termFreq('title', 'fox')"}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  changing-params:
    case: Changing `params` in a script of a search
    opensearch: works
    diagon: fails
    request: POST /small/_search
    body: {"_source": false, "query": {"script": {"script": {"source": "params.list.add(1)", "params": {"list": []}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  script-heuristic:
    case: '`script_heuristic`, scripts in `intervals`, in geo, `ip_range` and significance aggregations, `nested` in a `_script` sort, derived fields'
    opensearch: work
    diagon: rejected
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"significant_terms": {"field": "tag", "script_heuristic": {"script": {"source": "1.0"}}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  infinite-script-results:
    case: An infinite result of a script in percentiles, `median_absolute_deviation` or `variable_width_histogram`
    opensearch: is not checked
    diagon: fails
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"percentiles": {"script": "Double.POSITIVE_INFINITY"}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  lookup-in-search-pipeline:
    case: A lookup of terms in `filter_query`, `verbose_pipeline`
    opensearch: work
    diagon: rejected
    request: POST /small/_search
    body: {"search_pipeline": {"request_processors": [{"filter_query": {"query": {"terms": {"tag": {"index": "small", "id": "0", "path": "tag"}}}}}]}}
    shows: {at: status, opensearch: 200, diagon: 400}

  percolator-with-terms-lookup:
    case: A `terms` lookup inside a percolator field
    opensearch: uses the document of the time of indexing
    diagon: rejected
    request: POST /stored/_doc
    body: {"query": {"terms": {"tag": {"index": "small", "id": "0", "path": "tag"}}}}
    shows: {at: status, opensearch: 201, diagon: 400}

  percolate-in-percolator:
    case: A `percolate` query inside a percolator field
    opensearch: stored, but useless
    diagon: rejected
    request: POST /stored/_doc
    body: {"query": {"percolate": {"field": "query", "document": {"title": "fox"}}}}
    shows: {at: status, opensearch: 201, diagon: 400}

  user-agent-options:
    case: '`user_agent` with a `regex_file` or with `ecs: false`'
    opensearch: works
    diagon: rejected
    request: POST /_ingest/pipeline/_simulate
    body: {"pipeline": {"processors": [{"user_agent": {"field": "agent", "ecs": false}}]}, "docs": [{"_source": {"agent": "curl/8.1.2"}}]}
    shows: {at: status, opensearch: 200, diagon: 400}

  limits-of-ingest:
    case: A pipeline that copies a field into itself many times, or takes minutes for a document
    opensearch: runs until its memory is exhausted
    diagon: the document fails, see [limits](../guides/ingest.md)
    no_request: exhausts the memory of OpenSearch

  histogram-of-wide-ranges:
    case: A histogram of ranges with several billion buckets
    opensearch: runs until its memory is exhausted
    diagon: rejected at `search.max_buckets`
    no_request: exhausts the memory of OpenSearch

  deep-objects:
    case: Objects nested deeper than 50 levels, with a higher `index.mapping.depth.limit`
    opensearch: stored
    diagon: rejected
    index:
      settings: {"mapping.depth.limit": 100}
      mapping: {}
    request: PUT /deep-objects/_doc/0
    body: "{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":1}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}"
    shows: {at: status, opensearch: 201, diagon: 400}

  several-shapes:
    case: 'Several values in a `geo_shape` field with `doc_values: false`'
    opensearch: accepted
    diagon: rejected, as with doc values; use a geometry collection
    index:
      mapping: {"area": {"type": "geo_shape", "doc_values": false}}
    request: PUT /several-shapes/_doc/0
    body: {"area": ["POINT (1 2)", "POINT (3 4)"]}
    shows: {at: status, opensearch: 201, diagon: 400}

  crossing-edges:
    case: A `geo_shape` polygon whose edges cross a little
    opensearch: accepted, if Lucene can divide it into triangles anyway
    diagon: rejected
    no_request: no small polygon that shows it is known
