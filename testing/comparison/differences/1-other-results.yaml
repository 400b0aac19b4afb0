title: Other results
text: Both answer, and the hits, scores, counts or documents differ. No error tells you, so read this table before you migrate.
differences:
  fuzzy-words-with-one-term:
    case: A fuzzy `match` or query string in which two words expand to the same term
    opensearch: the term has the frequency of one of the two words
    diagon: the term counts for each word with its own frequency
    why: chance
    request: POST /small/_search
    body: {"_source": false, "query": {"match": {"title": {"query": "foxs foxes", "fuzziness": 1}}}}
    shows: {at: /hits/max_score, diagon: 0.7402965}

  max-expansions-in-segments:
    case: '`max_expansions` of `match_phrase_prefix`'
    opensearch: the first terms of the first segments
    diagon: the first terms of the shard
    why: chance
    index:
      mapping: {"title": {"type": "text"}}
      documents: [{"title": "quick"}]
    before:
      - request: PUT /max-expansions-in-segments/_doc/1?refresh=true
        body: {"title": "quack"}
    request: POST /max-expansions-in-segments/_search
    body: {"_source": false, "query": {"match_phrase_prefix": {"title": {"query": "qu", "max_expansions": 1}}}}
    shows: {at: /hits/hits/0/_id, opensearch: "0", diagon: "1"}

  more-like-this-equal-terms:
    case: '`more_like_this` with more than `max_query_terms` terms, some with the same score'
    opensearch: selects some of these
    diagon: may select others of these
    why: chance
    index:
      mapping: {"title": {"type": "text"}}
      documents: [{"title": "ant"}, {"title": "bee"}, {"title": "cat"}, {"title": "dog"}, {"title": "eel"}]
    request: POST /more-like-this-equal-terms/_search
    body: {
      "_source": false,
      "query": {"more_like_this": {"fields": ["title"], "like": "ant bee cat dog eel", "min_term_freq": 1, "min_doc_freq": 1, "max_query_terms": 1}}}
    shows: {at: /hits/hits/0/_id, opensearch: "1", diagon: "0"}

  more-like-this-with-nested-objects:
    case: '`more_like_this` without `fields`, like a document with nested objects'
    opensearch: '`minimum_should_match` counts their terms too, which no document can match'
    diagon: their terms do not count
    why: wrong
    index:
      mapping: {"title": {"type": "text"}, "review": {"type": "nested", "properties": {"by": {"type": "text"}}}}
      documents: [{"title": "fox", "review": {"by": "ann"}}, {"title": "fox"}]
    request: POST /more-like-this-with-nested-objects/_search
    body: {"_source": false, "query": {"more_like_this": {"like": {"_id": "0"}, "min_term_freq": 1, "min_doc_freq": 0, "minimum_should_match": "100%"}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  within-overlapping-shapes:
    case: '`geo_shape` with `within` and several overlapping shapes in the query'
    opensearch: matches some polygons that only two of the shapes cover together
    diagon: a polygon is within one of the shapes
    why: chance
    index:
      mapping: {"area": {"type": "geo_shape"}}
      documents: [{"area": "POLYGON ((1 1, 5 2, 9 1, 5 3, 1 1))"}]
    request: POST /within-overlapping-shapes/_search
    body: {
      "_source": false,
      "query": {"geo_shape": {"area": {
        "relation": "within", "shape": "GEOMETRYCOLLECTION (POLYGON ((0 0, 6 0, 6 10, 0 10, 0 0)), POLYGON ((4 0, 10 0, 10 10, 4 10, 4 0)))"}}}}
    shows: {at: /hits/total/value, opensearch: 1, diagon: 0}

  equal-spans-in-dis-max:
    case: Two `span_multi` queries in a `dis_max` that differ only in `rewrite`
    opensearch: drops the second one, and loses its hits
    diagon: searches both
    why: wrong
    index:
      mapping: {"title": {"type": "text"}}
      documents: [{"title": "quack"}, {"title": "quick"}]
    request: POST /equal-spans-in-dis-max/_search
    body: {"_source": false, "query": {"dis_max": {"queries": [{"span_multi": {"match": {"prefix": {"title": {"value": "qu", "rewrite": "top_terms_1"}}}}},
        {"span_multi": {"match": {"prefix": {"title": "qu"}}}}]}}}
    shows: {at: /hits/total/value, opensearch: 1, diagon: 2}

  prefix-trees:
    case: The deprecated parameters of `geo_shape` for prefix trees, such as `precision`
    opensearch: shapes are approximate
    diagon: stored, but shapes are exact
    why: wrong
    index:
      mapping: {"area": {"type": "geo_shape", "tree": "quadtree", "precision": "500km"}}
      documents: [{"area": "POINT (1 1)"}]
    request: POST /prefix-trees/_search
    body: {"_source": false, "query": {"geo_shape": {"area": {"shape": "POINT (1.01 1.01)"}}}}
    shows: {at: /hits/total/value, opensearch: 1, diagon: 0}

  sort-by-float-and-double:
    case: Sorting by a field that is `float` in one index and `double` in another
    opensearch: ranks 86.94 of the `float` above that of the `double`
    diagon: ranks both equally
    why: digits
    index:
      mapping: {"price": {"type": "float"}}
      documents: [{"price": 86.94}]
    before:
      - request: PUT /sort-by-float-and-double-2
        body: {"mappings": {"properties": {"price": {"type": "double"}}}}
      - request: PUT /sort-by-float-and-double-2/_doc/1?refresh=true
        body: {"price": 86.94}
    request: POST /sort-by-float-and-double,sort-by-float-and-double-2/_search
    body: {"_source": false, "query": {"range": {"price": {"gt": 80}}}, "sort": ["price"]}
    shows: {at: /hits/hits/0/_id, opensearch: "1", diagon: "0"}

  unsigned-long-with-numeric-type:
    case: Sorting an `unsigned_long` field with `numeric_type`
    opensearch: compares signed numbers
    diagon: compares unsigned numbers
    why: wrong
    request: POST /small/_search
    body: {"_source": false, "query": {"exists": {"field": "unsigned"}}, "sort": [{"unsigned": {"numeric_type": "long"}}]}
    shows: {at: /hits/hits/0/_id, opensearch: "1", diagon: "0"}

  order-of-equal-top-hits:
    case: The order of equal hits of several shards in `top_hits` within buckets
    opensearch: any order
    diagon: by shard
    why: chance
    index:
      settings: {"number_of_shards": 3}
      mapping: {"tag": {"type": "keyword"}}
      documents: [
        {"tag": "a"}, {"tag": "a"}, {"tag": "a"}, {"tag": "a"}, {"tag": "a"}, {"tag": "a"}, {"tag": "a"}, {"tag": "a"}, {"tag": "a"}, {"tag": "a"},
        {"tag": "a"}, {"tag": "a"}]
    request: POST /order-of-equal-top-hits/_search
    body: {"size": 0, "aggs": {"a": {"terms": {"field": "tag"}, "aggs": {"best": {"top_hits": {"size": 5, "_source": false}}}}}}
    shows: {at: /aggregations/a/buckets/0/best/hits/hits/2/_id, opensearch: "1", diagon: "0"}

  order-of-equal-sort-values:
    case: The order of hits of several shards with equal values of a sorted number or date
    opensearch: by the least or greatest value in each shard, also of documents that do not match
    diagon: by shard
    why: chance
    index:
      settings: {"number_of_shards": 2}
      mapping: {"n": {"type": "long"}}
      documents: [{"n": 3}, {"n": 3}, {"n": 3}, {"n": 3}, {"n": 1}]
    request: POST /order-of-equal-sort-values/_search
    body: {"query": {"term": {"n": 3}}, "sort": "n"}
    shows: {at: /hits/hits/0/_id, opensearch: "0", diagon: "1"}

  background-of-significant-terms:
    case: Background of `significant_terms` without a `background_filter`
    opensearch: also has deleted and nested documents
    diagon: has the documents that can be found
    why: wrong
    request: POST /small/_search
    body: {"size": 0, "query": {"term": {"flag": true}}, "aggs": {"a": {"significant_terms": {"field": "tag", "min_doc_count": 1}}}}
    shows: {at: /aggregations/a/bg_count, opensearch: 5, diagon: 4}

  order-of-equal-significant-terms:
    case: The order of significant terms with equal scores
    opensearch: any order
    diagon: by key
    why: chance
    request: POST /small/_search
    body: {
      "size": 0, "query": {"term": {"number": -5}},
      "aggs": {"a": {"significant_text": {"field": "title", "min_doc_count": 1, "background_filter": {"exists": {"field": "tag"}}}}}}
    shows: {at: /aggregations/a/buckets/0/key, opensearch: "quickly", diagon: "foxes"}

  interval-of-auto-date-histogram:
    case: '`auto_date_histogram` over several shards, or in a search for a range of its field'
    opensearch: may choose a longer interval than necessary
    diagon: chooses the shortest one
    why: wrong
    request: POST /small/_search
    body: {
      "size": 0, "query": {"range": {"at": {"gte": "2019-01-01", "lt": "2020-02-01"}}}, "aggs": {"a": {"auto_date_histogram": {"field": "at", "buckets": 5}}}}
    shows: {at: /aggregations/a/interval, opensearch: "1d", diagon: "12h"}

  buckets-of-variable-width-histogram:
    case: '`variable_width_histogram` with many documents for its `shard_size`'
    opensearch: the buckets depend on the order of the documents
    diagon: they do not
    why: chance
    index:
      mapping: {"price": {"type": "double"}}
      documents: [
        {"price": 0.0}, {"price": 7.1}, {"price": 1.2}, {"price": 8.3}, {"price": 2.4}, {"price": 9.5}, {"price": 3.6}, {"price": 10.7}, {"price": 4.8},
        {"price": 11.9}, {"price": 6.0}, {"price": 13.1}]
    request: POST /buckets-of-variable-width-histogram/_search
    body: {"size": 0, "aggs": {"a": {"variable_width_histogram": {"field": "price", "buckets": 2, "shard_size": 4, "initial_buffer": 3}}}}
    shows: {at: /aggregations/a/buckets/0/max, opensearch: 6.0, diagon: 8.3}

  approximate-aggregations:
    case: '`percentiles` and `cardinality` of many values'
    opensearch: approximate
    diagon: approximate, by the same algorithms, with slightly different results
    why: chance
    index:
      settings: {"number_of_shards": 3}
      mapping: {"price": {"type": "double"}}
      documents: [
        {"price": 0.0}, {"price": 7.1}, {"price": 1.2}, {"price": 8.3}, {"price": 2.4}, {"price": 9.5}, {"price": 3.6}, {"price": 10.7}, {"price": 4.8},
        {"price": 11.9}, {"price": 6.0}, {"price": 13.1}]
    request: POST /approximate-aggregations/_search
    body: {"size": 0, "aggs": {"a": {"cardinality": {"field": "price", "precision_threshold": 1}}}}
    shows: {at: /aggregations/a/value, opensearch: 9, diagon: 13}

  object-as-text:
    case: An object as a text, such as `{{user}}` for a whole object
    opensearch: its members in any order
    diagon: in the order of the document
    why: chance
    request: POST /_ingest/pipeline/_simulate
    body: {"pipeline": {"processors": [{"set": {"field": "text", "value": "{{user}}"}}]}, "docs": [{"_source": {"user": {"b": 1, "a": 2}}}]}
    shows: {at: /docs/0/doc/_source/text, opensearch: "{a=2, b=1}", diagon: "{b=1, a=2}"}

  collate-on-nested-objects:
    case: '`collate` with a query on a field of nested objects, without a `nested` query'
    opensearch: finds the nested objects
    diagon: matches nothing
    why: wrong
    request: POST /small/_search
    body: {
      "size": 0,
      "suggest": {"s": {"text": "quick brwn", "phrase": {"field": "title", "collate": {"prune": true, "query": {"source": {"match": {"review.by": "ann"}}}}}}}}
    shows: {at: /suggest/s/0/options/0/collate_match, opensearch: true, diagon: false}

  percolator-with-random-score:
    case: '`random_score` inside a percolator field'
    opensearch: depends on the index of the query
    diagon: gives other numbers
    why: chance
    index:
      mapping: {"query": {"type": "percolator"}, "title": {"type": "text"}, "tag": {"type": "keyword"}, "topics": {"type": "rank_features"}}
      documents: [{"query": {"function_score": {"random_score": {"seed": 1, "field": "tag"}}}}]
    request: POST /percolator-with-random-score/_search
    body: {"_source": false, "query": {"percolate": {"field": "query", "document": {"tag": "red"}}}}
    shows: {at: /hits/max_score, opensearch: 0.691285, diagon: 0.8964776}

  order-of-equal-suggestions:
    case: The order of completions with equal scores, and the `contexts` that a completion reports if several match
    opensearch: any order; one context with `skip_duplicates`
    diagon: may be another order; all contexts
    why: chance
    index:
      mapping: {"name": {"type": "completion", "contexts": [{"name": "kind", "type": "category"}]}}
      documents: [{"name": {"input": "fox", "contexts": {"kind": ["book", "song"]}}}]
    request: POST /order-of-equal-suggestions/_search
    body: {
      "_source": false, "suggest": {"s": {"prefix": "f", "completion": {"field": "name", "skip_duplicates": true, "contexts": {"kind": ["book", "song"]}}}}}
    shows: {at: /suggest/s/0/options/0/contexts/kind/1, opensearch: null, diagon: "song"}

  order-of-equal-hits:
    case: The order of hits that rank equally within a shard
    opensearch: by segment, so it changes with merges
    diagon: the same, but its segments and merges are other ones
    why: chance
    no_request: depends on the times of refreshes and merges

  moving-avg-with-minimize:
    case: '`moving_avg` with `minimize`, which is the default of `holt_winters`'
    opensearch: fits the model by a random search
    diagon: fits it by a search that always has the same result
    why: chance
    no_request: the result of OpenSearch changes from run to run
