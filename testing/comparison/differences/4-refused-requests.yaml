title: Requests that Diagon refuses
text: They work in OpenSearch, and get an error from Diagon.
differences:
  error-beside-clause-without-matches:
    case: An error in a clause of a compound query, beside a required clause that cannot match, such as a range of dates that no document is in
    opensearch: may be ignored
    diagon: is returned
    why: chance
    request: POST /small/_search
    body: {"_source": false, "query": {"bool": {"must": {"term": {"number": "abc"}}, "filter": {"range": {"at": {"gte": "2030-01-01"}}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  failure-of-shard-without-matches:
    case: A search that fails on some shards, and whose query matches nothing on some
    opensearch: may skip the shards without matches, and counts them as successful
    diagon: returns their failures, or fails as a whole
    why: chance
    request: POST /small,stored/_search?pre_filter_shard_size=1
    body: {"_source": false, "query": {"bool": {"filter": [{"range": {"at": {"gte": "2020-01-01"}}}, {"term": {"number": "abc"}}]}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  path-in-flat-object:
    case: Sorting and aggregations by a path in a `flat_object`
    opensearch: work, with buckets that are no values
    diagon: rejected
    why: wrong
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"terms": {"field": "flat.a"}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  doc-values-of-shapes:
    case: Doc values of a `geo_shape` field in `docvalue_fields`
    opensearch: its bounding box and centroid
    diagon: rejected
    why: missing
    request: POST /small/_search
    body: {"_source": false, "docvalue_fields": ["area"]}
    shows: {at: status, opensearch: 200, diagon: 400}

  limits-of-scripts:
    case: A script that computes for seconds or allocates hundreds of megabytes
    opensearch: runs
    diagon: fails, see [limits](../guides/scripts.md#limits)
    why: limit
    request: POST /_scripts/painless/_execute
    body: {"script": {"source": "long sum = 0; for (int i = 0; i < 300; i++) { sum += new byte[1000000].length } return sum"}}
    shows: {at: status, opensearch: 200, diagon: 400}

  changing-params:
    case: Changing `params` in a script of a search
    opensearch: works
    diagon: fails
    why: chance
    request: POST /small/_search
    body: {"_source": false, "query": {"script": {"script": {"source": "params.list.add(1)", "params": {"list": []}}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  infinite-script-results:
    case: An infinite result of a script in percentiles, `median_absolute_deviation` or `variable_width_histogram`
    opensearch: is not checked
    diagon: fails
    why: wrong
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"percentiles": {"script": "Double.POSITIVE_INFINITY"}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  percolate-in-percolator:
    case: A `percolate` query inside a percolator field
    opensearch: stored, but useless
    diagon: rejected
    why: wrong
    request: POST /stored/_doc
    body: {"query": {"percolate": {"field": "query", "document": {"title": "fox"}}}}
    shows: {at: status, opensearch: 201, diagon: 400}

  limits-of-ingest:
    case: A pipeline that copies a field into itself many times, or takes minutes for a document
    opensearch: runs until its memory is exhausted
    diagon: the document fails, see [limits](../guides/ingest.md)
    why: limit
    no_request: exhausts the memory of OpenSearch

  histogram-of-wide-ranges:
    case: A histogram of ranges with several billion buckets
    opensearch: runs until its memory is exhausted
    diagon: rejected at `search.max_buckets`
    why: limit
    no_request: exhausts the memory of OpenSearch

  deep-objects:
    case: Objects nested deeper than 50 levels, with a higher `index.mapping.depth.limit`
    opensearch: stored
    diagon: rejected
    why: limit
    index:
      settings: {"mapping.depth.limit": 100}
      mapping: {}
    request: PUT /deep-objects/_doc/0
    body: "{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":1}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}"
    shows: {at: status, opensearch: 201, diagon: 400}

  crossing-edges:
    case: A `geo_shape` polygon whose edges cross a little
    opensearch: accepted, if Lucene can divide it into triangles anyway
    diagon: rejected
    why: chance
    no_request: no small polygon that shows it is known

  percolator-with-more-like-this:
    case: Derived fields, and `more_like_this` with a stored document, inside a percolator field
    opensearch: reads them at each search
    diagon: rejected
    why: missing
    request: POST /stored/_doc
    body: {"query": {"more_like_this": {"fields": ["title"], "like": {"_index": "small", "_id": "0"}}}}
    shows: {at: status, opensearch: 201, diagon: 400}

  ranges-of-unsearchable-dates:
    case: A range of a date with neither an index nor doc values
    opensearch: finds nothing, without an error
    diagon: rejected, as for other types
    why: wrong
    index:
      mapping: {"d": {"type": "date", "index": false, "doc_values": false}}
      documents: [{"d": "2024-01-05"}]
    request: POST /ranges-of-unsearchable-dates/_search
    body: {"query": {"range": {"d": {"gte": "2024-01-01"}}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  derived-field-without-effect:
    case: Sorting by a derived field or reading it from `doc`, a `script` in an aggregation of one, and one without a `script`
    opensearch: all values are missing, the script is ignored, or searches fail
    diagon: rejected
    why: wrong
    request: POST /small/_search
    body: {"_source": false, "derived": {"d": {"type": "long", "script": "emit(1)"}}, "sort": "d"}
    shows: {at: status, opensearch: 200, diagon: 400}

  terms-of-completions:
    case: A `term` query on a `completion` field
    opensearch: finds whole inputs
    diagon: rejected
    why: missing
    index:
      mapping: {"c": {"type": "completion"}}
      documents: [{"c": "fox"}]
    request: POST /terms-of-completions/_search
    body: {"query": {"term": {"c": "fox"}}}
    shows: {at: status, opensearch: 200, diagon: 400}

  invalid-dynamic-templates:
    case: A dynamic template whose parameters contradict each other
    opensearch: accepted; rejects the documents that match it
    diagon: rejected
    why: fails
    request: PUT /invalid-dynamic-templates
    body: {"mappings": {"dynamic_templates": [{"t": {"match": "a", "mapping": {"type": "text", "index": false, "index_phrases": true}}}]}}
    shows: {at: status, opensearch: 200, diagon: 400}

  fvh-without-positions:
    case: '`fvh` on a field whose term vectors have offsets but no positions, and phrases on a `text` with `index: false`'
    opensearch: may find nothing, without an error
    diagon: rejected
    why: wrong
    index:
      mapping: {"t": {"type": "text", "term_vector": "with_offsets"}}
      documents: [{"t": "a"}]
    request: POST /fvh-without-positions/_search
    body: {"query": {"term": {"t": "a"}}, "highlight": {"type": "fvh", "fields": {"t": {}}}}
    shows: {at: status, opensearch: 200, diagon: 400}
