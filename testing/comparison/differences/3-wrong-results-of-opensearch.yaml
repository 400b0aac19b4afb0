title: Results that are wrong in OpenSearch
text: Both answer, and the result changes when you migrate, because Diagon does not have these bugs.
differences:
  composite-with-several-values:
    case: '`composite` and a document with several values in the same bucket'
    opensearch: may count the document several times
    diagon: counts it once
    why: wrong
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"composite": {"sources": [{"h": {"histogram": {"field": "number", "interval": 5}}}]}}}}
    shows: {at: /aggregations/a/buckets/1/doc_count, opensearch: 2, diagon: 1}

  metrics-in-buckets-that-share-documents:
    case: Metrics within `rare_terms` and `adjacency_matrix`, in buckets that share documents
    opensearch: may be those of other documents
    diagon: are right
    why: wrong
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"terms": {"field": "tag"}, "aggs": {"r": {"rare_terms": {"field": "at"}, "aggs": {"m": {"sum": {"field": "price"}}}}}}}}
    shows: {at: /aggregations/a/buckets/0/r/buckets/1/m/value, opensearch: 12.5, diagon: 40.1}

  adjacency-matrix-without-hits:
    case: '`adjacency_matrix` with a range of numbers or dates, in a search with `track_total_hits: false` and no `size`, or 0'
    opensearch: the range matches nothing
    diagon: the range matches its documents
    why: wrong
    request: POST /small/_search
    body: {"size": 0, "track_total_hits": false, "aggs": {"a": {"adjacency_matrix": {"filters": {"x": {"range": {"number": {"gte": 0}}}}}}}}
    shows: {at: /aggregations/a/buckets/0, opensearch: null, diagon: {"key": "x", "doc_count": 3}}

  aggregations-with-search-after:
    case: 'Aggregations of a search with `search_after` and `track_total_hits: false`'
    opensearch: may leave out segments that have no hit after this position
    diagon: count all matches
    why: wrong
    request: POST /small/_search
    body: {"_source": false, "track_total_hits": false, "sort": "number", "search_after": [100], "aggs": {"a": {"sum": {"field": "price"}}}}
    shows: {at: /aggregations/a/value, opensearch: 0.0, diagon: 95.4}

  date-histogram-with-min-score:
    case: '`date_histogram` in a search with `min_score` whose query is a range of the same field'
    opensearch: may count documents below `min_score`
    diagon: counts only the hits
    why: wrong
    index:
      mapping: {"at": {"type": "date"}}
      documents: [{"at": "2020-01-01"}, {"at": "2020-03-01"}]
    request: POST /date-histogram-with-min-score/_search
    body: {
      "size": 0, "min_score": 2, "query": {"range": {"at": {"gte": "2020-01-01"}}},
      "aggs": {"a": {"date_histogram": {"field": "at", "calendar_interval": "year"}}}}
    shows: {at: /aggregations/a/buckets/0/doc_count, opensearch: 2, diagon: null}

  empty-term-without-case:
    case: A `term` query for `""` with `case_insensitive`
    opensearch: matches nothing
    diagon: matches `""`
    why: wrong
    request: POST /small/_search
    body: {"_source": false, "query": {"term": {"tag": {"value": "", "case_insensitive": true}}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  wildcard-field-without-case:
    case: '`term`, `prefix` and `wildcard` with `case_insensitive` on a `wildcard` field, for a capital outside ASCII as in `Ébcd`'
    opensearch: misses `Ébcd` itself
    diagon: finds it
    why: wrong
    index:
      mapping: {"w": {"type": "wildcard"}}
      documents: [{"w": "Ébcd"}]
    request: POST /wildcard-field-without-case/_search
    body: {"query": {"term": {"w": {"value": "Ébcd", "case_insensitive": true}}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  nested-sort-skips-documents:
    case: A sort by a number of nested objects, with more matches than `track_total_hits`
    opensearch: may miss the best documents, or fail
    diagon: finds them
    why: wrong
    index:
      mapping: {"o": {"type": "nested", "properties": {"n": {"type": "float"}}}}
      documents: [{"o": {"n": 1}}, {"o": {"n": 2}}, {"o": {"n": 3}}, {"o": {"n": 4}}]
    request: POST /nested-sort-skips-documents/_search
    body: {
      "size": 1, "track_total_hits": false, "query": {"ids": {"values": ["0", "1", "2", "3"]}},
      "sort": {"o.n": {"order": "desc", "mode": "max", "nested": {"path": "o", "filter": {"exists": {"field": "o.n"}}}}}}
    shows: {at: /hits/hits/0/sort/0, opensearch: 2.0, diagon: 4.0}

  regexp-range-without-case:
    case: A range such as `[a-c]` in a `regexp` with `case_insensitive`
    opensearch: misses `B`, though `[abc]` finds it
    diagon: finds it
    why: wrong
    index:
      mapping: {"k": {"type": "keyword"}}
      documents: [{"k": "B"}]
    request: POST /regexp-range-without-case/_search
    body: {"query": {"regexp": {"k": {"value": "[a-c]", "case_insensitive": true}}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  percolator-misses-matches:
    case: '`percolate` with a stored `phrase_prefix` query, or one with repeated clauses and `minimum_should_match`'
    opensearch: may miss matches
    diagon: finds them
    why: wrong
    index:
      mapping: {"query": {"type": "percolator"}, "title": {"type": "text"}, "tag": {"type": "keyword"}, "topics": {"type": "rank_features"}}
      documents: [{"query": {"match_phrase_prefix": {"title": "qu"}}}]
    request: POST /percolator-misses-matches/_search
    body: {"_source": false, "query": {"percolate": {"field": "query", "document": {"title": "quick fox"}}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  shapes-at-date-line:
    case: '`geo_shape` with polygons that cross the date line by a fraction of a degree'
    opensearch: may match shapes that are apart
    diagon: does not
    why: wrong
    no_request: no small polygon that shows it is known

  csv-with-space-before-empty-column:
    case: '`csv` with a space before an empty column, without `trim`'
    opensearch: the next column begins with a separator
    diagon: the column is empty
    why: wrong
    request: POST /_ingest/pipeline/_simulate
    body: {"pipeline": {"processors": [{"csv": {"field": "line", "target_fields": ["a", "b", "c"]}}]}, "docs": [{"_source": {"line": "x, ,z"}}]}
    shows: {at: /docs/0/doc/_source/c, opensearch: ",z", diagon: "z"}

  order-of-bulk-items:
    case: The items of a bulk response if pipelines drop or reject some
    opensearch: in another order than the request
    diagon: in the order of the request
    why: wrong
    before:
      - request: PUT /_ingest/pipeline/drop
        body: {"processors": [{"drop": {}}]}
      - request: PUT /_ingest/pipeline/fail
        body: {"processors": [{"fail": {"message": "failed"}}]}
      - request: PUT /_ingest/pipeline/keep
        body: {"processors": []}
    request: POST /stored/_bulk?filter_path=items.*._id
    body: "{\"index\": {\"_id\": \"first\"}}\n{}\n{\"index\": {\"_id\": \"dropped\", \"pipeline\": \"drop\"}}\n{}\n{\"index\": {\"_id\": \"failed\", \"pipeline\": \"fail\"}}\n{}\n{\"index\": {\"_id\": \"last\", \"pipeline\": \"keep\"}}\n{}\n"
    shows: {at: /items/1/index/_id, opensearch: "failed", diagon: "dropped"}

  diversified-sampler-on-decimals:
    case: '`diversified_sampler` on a field with decimals'
    opensearch: treats values with the same integer part as equal
    diagon: compares whole values
    why: wrong
    index:
      mapping: {"price": {"type": "double"}}
      documents: [{"price": 0.1}, {"price": 0.2}]
    request: POST /diversified-sampler-on-decimals/_search
    body: {"size": 0, "aggs": {"a": {"diversified_sampler": {"field": "price"}, "aggs": {"m": {"max": {"field": "price"}}}}}}
    shows: {at: /aggregations/a/doc_count, opensearch: 1, diagon: 2}

  sort-by-several-unsigned-longs:
    case: Sorting by an `unsigned_long` with several values
    opensearch: may take another value than the least
    diagon: takes the least, or the greatest in descending order
    why: wrong
    index:
      mapping: {"unsigned": {"type": "unsigned_long"}}
      documents: [{"unsigned": [42, 0]}, {"unsigned": 5}]
    request: POST /sort-by-several-unsigned-longs/_search
    body: {"_source": false, "sort": ["unsigned"], "query": {"exists": {"field": "unsigned"}}}
    shows: {at: /hits/hits/0/_id, opensearch: "1", diagon: "0"}

  local-weeks-in-queries:
    case: A range of dates whose format has weeks, and whose `locale` counts them otherwise than ISO 8601
    opensearch: refuses the bound, or reads it as a time of January 1, 1970
    diagon: reads it like the values of documents
    why: wrong
    index:
      mapping: {"week": {"type": "date", "format": "YYYY-ww", "locale": "en_US"}}
      documents: [{"week": "2020-04"}]
    request: POST /local-weeks-in-queries/_count
    body: {"query": {"range": {"week": {"gte": "2021-10"}}}}
    shows: {at: status, opensearch: 400, diagon: 200}

  highlights-of-overlapping-tokens:
    case: The `unified` highlighter, if matching tokens of different lengths share a position, as those of `shingle` and `catenate_words` do
    opensearch: may mark only the shorter one
    diagon: marks both
    why: wrong
    index:
      settings: {"analysis.analyzer.default.tokenizer": "whitespace", "analysis.analyzer.default.filter": "shingle"}
      mapping: {"text": {"type": "text"}}
      documents: [{"text": "a b c"}]
    request: POST /highlights-of-overlapping-tokens/_search
    body: {"_source": false, "query": {"match_phrase_prefix": {"text": "a b"}}, "highlight": {"fields": {"text": {}}}}
    shows: {at: /hits/hits/0/highlight/text/0, opensearch: "<em>a b</em> c", diagon: "<em>a b c</em>"}

  text-that-ends-in-half-a-character:
    case: A text that ends with the first half of a surrogate pair, as a cut emoji does
    opensearch: the `standard` tokenizer loses the words before it
    diagon: finds them
    why: wrong
    index:
      mapping: {"title": {"type": "text"}}
    before:
      - request: PUT /text-that-ends-in-half-a-character/_doc/0?refresh=true
        body: "{\"title\": \"cut \\ud83d\"}"
    request: POST /text-that-ends-in-half-a-character/_search
    body: {"_source": false, "query": {"match": {"title": "cut"}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  unlisted-malformed-values:
    case: A malformed value in a `scaled_float`, `unsigned_long` or `geo_point` field with `ignore_malformed`; an object in an array of `binary` values
    opensearch: may leave the field out of `_ignored`, reject an object, or drop the other values of the array
    diagon: treats it as in other fields
    why: wrong
    index:
      mapping: {"price": {"type": "scaled_float", "scaling_factor": 10, "ignore_malformed": true}}
      documents: [{"price": "x"}]
    request: POST /unlisted-malformed-values/_search
    body: {"_source": false}
    shows: {at: /hits/hits/0/_ignored, opensearch: null, diagon: ["price"]}

  numbers-beyond-the-type:
    case: '`"NaN"` in an integer field, and a number beyond 2^63 in a `scaled_float`'
    opensearch: indexes 0 and 2^63
    diagon: rejects the first, and keeps the second
    why: wrong
    index:
      mapping: {"number": {"type": "short"}}
    request: PUT /numbers-beyond-the-type/_doc/0
    body: {"number": "NaN"}
    shows: {at: status, opensearch: 201, diagon: 400}

  fuzzy-on-derived-field:
    case: '`fuzzy` and `match_phrase_prefix` on a derived field'
    opensearch: may match nothing
    diagon: match
    why: wrong
    request: POST /small/_search
    body: {
      "_source": false, "derived": {"d": {"type": "text", "prefilter_field": "title", "script": "emit(params._source.title ?: '')"}},
      "query": {"bool": {"filter": [{"ids": {"values": ["0"]}}, {"fuzzy": {"d": "fix"}}]}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  count-of-texts-without-words:
    case: The number of hits of `exists` on a `text` field, if a value has only stop words
    opensearch: may not count its document, although that is a hit
    diagon: counts it
    why: wrong
    index:
      mapping: {"title": {"type": "text", "analyzer": "english"}}
      documents: [{"title": "the"}, {"title": "fox"}]
    request: POST /count-of-texts-without-words/_search
    body: {"size": 0, "query": {"exists": {"field": "title"}}}
    shows: {at: /hits/total/value, opensearch: 1, diagon: 2}

  terminate-after-with-shortcuts:
    case: Counts and aggregations with `terminate_after`, if the index has them ready
    opensearch: may include all documents
    diagon: include those that were collected
    why: wrong
    index:
      mapping: {}
      documents: [{}, {}, {}]
    request: POST /terminate-after-with-shortcuts/_search
    body: {"size": 0, "terminate_after": 1}
    shows: {at: /hits/total/value, opensearch: 3, diagon: 1}

  excluded-names:
    case: An exclusion or `expand_wildcards` that meets an alias, a data stream, or a hidden or closed index, as in `of-*,-of-south`
    opensearch: may select what is excluded. It reads an index without any filter if its only alias is excluded, and `*` in a list finds hidden indices by their aliases
    diagon: '[leaves it out](index-expressions.md)'
    why: wrong
    index: &tenants
      mapping: {"tenant": {"type": "keyword"}}
      documents: [{"tenant": "north"}, {"tenant": "south"}]
    before:
      - request: PUT /excluded-names/_alias/of-south
        body: {"filter": {"term": {"tenant": "south"}}}
    request: GET /of-*,-of-south/_count
    shows: {at: /count, opensearch: 2, diagon: 0}

  terms-outside-an-alias:
    case: 'Suggesters, and `terms` or `multi_terms` with `min_doc_count: 0`, through an alias with a filter'
    opensearch: return terms and documents from outside the filter
    diagon: stay within the filter
    why: wrong
    index: *tenants
    before:
      - request: PUT /terms-outside-an-alias/_alias/north
        body: {"filter": {"term": {"tenant": "north"}}}
    request: POST /north/_search
    body: {"size": 0, "aggs": {"a": {"terms": {"field": "tenant", "min_doc_count": 0}}}}
    shows: {at: /aggregations/a/buckets/1/key, opensearch: "south", diagon: null}

  values-of-constant-keywords:
    case: Sorts, aggregations and `fields` of a `constant_keyword`, and queries on one of a nested object without `nested`
    opensearch: have the name of the index, or an array within an array; match all documents
    diagon: have the value
    why: wrong
    index: &rare-types
      mapping: {"c": {"type": "constant_keyword", "value": "fox"}, "f": {"type": "flat_object"}, "r": {"type": "long_range"}, "p": {"type": "geo_point", "index": false}}
      documents: [{"c": "fox", "f": {"a": "fox"}, "r": {"gte": 1, "lte": 9}}]
    request: POST /values-of-constant-keywords/_search
    body: {"sort": "c"}
    shows: {at: /hits/hits/0/sort/0, opensearch: "values-of-constant-keywords", diagon: "fox"}

  fields-of-flat-objects:
    case: '`fields` with a whole `flat_object`'
    opensearch: returns the text of a Java map
    diagon: returns the object
    why: wrong
    index: *rare-types
    request: POST /fields-of-flat-objects/_search
    body: {"fields": ["f"]}
    shows: {at: /hits/hits/0/fields/f/0/a, opensearch: null, diagon: "fox"}

  sort-by-ranges:
    case: Sorting by a range field, and `docvalue_fields` with one
    opensearch: returns the bytes of its doc values
    diagon: rejected
    why: wrong
    index: *rare-types
    request: POST /sort-by-ranges/_search
    body: {"sort": "r"}
    shows: {at: status, opensearch: 200, diagon: 400}

  points-without-an-index:
    case: 'The mapping of a `geo_point` with `index: false`'
    opensearch: loses the parameter
    diagon: keeps it
    why: wrong
    index: *rare-types
    request: GET /points-without-an-index/_mapping
    shows: {at: /points-without-an-index/mappings/properties/p/index, opensearch: null, diagon: false}

  own-values-of-copy-targets:
    case: '`fields` of a target of `copy_to` that has values of its own, and its highlights and `more_like_this` without `store`'
    opensearch: has no values if the document lacks one of the copied fields, and else those of all
    diagon: has its own values; none in `more_like_this`
    why: wrong
    index:
      mapping: {"a": {"type": "text", "copy_to": "all"}, "all": {"type": "text"}}
      documents: [{"all": "x"}]
    request: POST /own-values-of-copy-targets/_search
    body: {"fields": ["all"]}
    shows: {at: /hits/hits/0/fields/all/0, opensearch: null, diagon: "x"}

  sort-of-match-all:
    case: '`match_all` with a sort by one number or date, without `track_total_hits`'
    opensearch: may lose the documents without a value
    diagon: returns them last
    why: wrong
    index:
      mapping: {"n": {"type": "long"}}
      documents: [{"n": 1}, {}]
    request: POST /sort-of-match-all/_search
    body: {"query": {"match_all": {}}, "sort": "n"}
    shows: {at: /hits/hits/1/_id, opensearch: null, diagon: "1"}

  boosts-of-mappings:
    case: '`boost` in the mapping of a `keyword` with `use_similarity`, or of a `match_only_text`'
    opensearch: counts twice, or not at all
    diagon: counts once
    why: wrong
    index:
      mapping: {"t": {"type": "match_only_text", "boost": 2}}
      documents: [{"t": "a"}]
    request: POST /boosts-of-mappings/_search
    body: {"query": {"match": {"t": "a"}}}
    shows: {at: /hits/hits/0/_score, opensearch: 1.0, diagon: 2.0}

  patterns-in-prefixes:
    case: A `prefix` query with `*` on a `wildcard` field
    opensearch: reads the prefix as a pattern
    diagon: takes it literally, as for a keyword
    why: wrong
    index:
      mapping: {"w": {"type": "wildcard"}}
      documents: [{"w": "abcd"}]
    request: POST /patterns-in-prefixes/_search
    body: {"query": {"prefix": {"w": "abc*"}}}
    shows: {at: /hits/total/value, opensearch: 1, diagon: 0}

  frequencies-of-percolations:
    case: Scores of `percolate` for one document, in a field without frequencies
    opensearch: count the repeats of a word, unlike a search and a percolation of several documents
    diagon: are those of a search
    why: wrong
    index:
      mapping: {"q": {"type": "percolator"}, "t": {"type": "text", "index_options": "docs"}}
      documents: [{"q": {"term": {"t": "a"}}}]
    request: POST /frequencies-of-percolations/_search
    body: {"query": {"percolate": {"field": "q", "document": {"t": "a a"}}}}
    shows: {at: /hits/hits/0/_score, opensearch: 0.1798013, diagon: 0.13076457}

  similarity-of-percolations:
    case: Scores of `percolate` for a field with a `similarity`
    opensearch: always BM25
    diagon: by that similarity
    why: wrong
    index:
      mapping: {"q": {"type": "percolator"}, "t": {"type": "text", "similarity": "boolean"}}
      documents: [{"q": {"term": {"t": "a"}}}]
    request: POST /similarity-of-percolations/_search
    body: {"query": {"percolate": {"field": "q", "document": {"t": "a"}}}}
    shows: {at: /hits/hits/0/_score, opensearch: 0.13076457, diagon: 1.0}

  positions-of-term-vectors:
    case: Positions and offsets in the term vectors of a field without `term_vector`, after a value that ends with stop words
    opensearch: skip these words, unlike the index
    diagon: are those of the index
    why: wrong
    index:
      mapping: {"t": {"type": "text", "analyzer": "english"}}
      documents: [{"t": ["red the", "fox"]}]
    request: GET /positions-of-term-vectors/_termvectors/0?fields=t
    shows: {at: /term_vectors/t/terms/fox/tokens/0/position, opensearch: 101, diagon: 102}

  traces-of-rejected-documents:
    case: A document that only Lucene rejects, such as one without the contexts of its completion
    opensearch: adds its new fields, and counts in scores until a merge
    diagon: leaves no trace
    why: wrong
    before:
      - {request: PUT /traces-of-rejected-documents, body: {"mappings": {"properties": {"c": {"type": "completion", "contexts": [{"name": "k", "type": "category"}]}}}}}
      - {request: POST /traces-of-rejected-documents/_bulk, body: "{\"index\": {}}\n{\"n\": 1, \"c\": \"x\"}\n"}
    request: GET /traces-of-rejected-documents/_mapping
    shows: {at: /traces-of-rejected-documents/mappings/properties/n/type, opensearch: "long", diagon: null}

  arrays-for-typed-templates:
    case: 'An array in a new field with `dynamic: false_allow_templates`, if its template has a `match_mapping_type`'
    opensearch: does not index it, unlike a single value
    diagon: applies the template
    why: wrong
    before:
      - {request: PUT /arrays-for-typed-templates, body: {"mappings": {"dynamic": "false_allow_templates", "dynamic_templates": [{"t": {"match_mapping_type": "long", "mapping": {"type": "short"}}}]}}}
      - {request: PUT /arrays-for-typed-templates/_doc/0, body: {"n": [1]}}
    request: GET /arrays-for-typed-templates/_mapping
    shows: {at: /arrays-for-typed-templates/mappings/properties/n/type, opensearch: null, diagon: "short"}

  redundant-includes:
    case: The mapping of a top-level nested field with both `include_in_parent` and `include_in_root`
    opensearch: loses the second at the next change of any field
    diagon: never has it
    why: wrong
    index:
      mapping: {"o": {"type": "nested", "include_in_parent": true, "include_in_root": true}}
    request: GET /redundant-includes/_mapping
    shows: {at: /redundant-includes/mappings/properties/o/include_in_root, opensearch: true, diagon: null}

  new-versions-in-objects:
    case: A dynamic template that adds a `version` field to an object
    opensearch: may map it with the name of the object twice
    diagon: maps it at its path
    why: wrong
    before:
      - {request: PUT /new-versions-in-objects, body: {"mappings": {"dynamic_templates": [{"t": {"match": "v", "mapping": {"type": "version"}}}], "properties": {"o": {"type": "object"}}}}}
      - {request: PUT /new-versions-in-objects/_doc/0, body: {"o": [{"v": "1.2.3"}, {"v": "1.2.4"}]}}
    request: GET /new-versions-in-objects/_mapping
    shows: {at: /new-versions-in-objects/mappings/properties/o/properties/o/properties/v/type, opensearch: "version", diagon: null}

  rank-feature-by-alias:
    case: A `rank_feature` query on a field alias
    opensearch: matches nothing
    diagon: matches
    why: wrong
    index:
      mapping: {"r": {"type": "rank_feature"}, "a": {"type": "alias", "path": "r"}}
      documents: [{"r": 1}]
    request: POST /rank-feature-by-alias/_search
    body: {"query": {"rank_feature": {"field": "a"}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  versions-without-doc-values:
    case: '`exists` on a `version` or `token_count` without doc values, and on a `version` that is not indexed'
    opensearch: matches nothing
    diagon: matches
    why: wrong
    index:
      mapping: {"v": {"type": "version", "doc_values": false}}
      documents: [{"v": "1.2.3"}]
    request: POST /versions-without-doc-values/_search
    body: {"query": {"exists": {"field": "v"}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  normalized-wildcards:
    case: '`terms` on a `wildcard` field with a normalizer'
    opensearch: does not normalize the values, although `term` does
    diagon: normalizes them
    why: wrong
    index:
      mapping: {"w": {"type": "wildcard", "normalizer": "lowercase"}}
      documents: [{"w": "Red"}]
    request: POST /normalized-wildcards/_search
    body: {"query": {"terms": {"w": ["Red", "x"]}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  percolated-doc-values:
    case: '`percolate` with a stored `terms` query on a `keyword` that is not indexed'
    opensearch: matches nothing
    diagon: matches
    why: wrong
    index:
      mapping: {"q": {"type": "percolator"}, "k": {"type": "keyword", "index": false}}
      documents: [{"q": {"terms": {"k": ["a", "b"]}}}]
    request: POST /percolated-doc-values/_search
    body: {"query": {"percolate": {"field": "q", "document": {"k": "a"}}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  counts-of-filtered-fielddata:
    case: '`terms` of all documents, on a field with a `fielddata_frequency_filter`'
    opensearch: may have the counts of other terms, and keeps an old filter in its cache
    diagon: has the right counts
    why: wrong
    index:
      mapping: {"t": {"type": "text", "fielddata": true, "fielddata_frequency_filter": {"min": 2}}}
      documents: [{"t": "a b"}, {"t": "b"}]
    request: POST /counts-of-filtered-fielddata/_search
    body: {"aggs": {"a": {"terms": {"field": "t"}}}}
    shows: {at: /aggregations/a/buckets/0/doc_count, opensearch: 1, diagon: 2}

  liked-nested-term-vectors:
    case: '`more_like_this` with a stored document, on a nested field with `term_vector`, or with `store` and without `_source`'
    opensearch: finds no terms
    diagon: finds them
    why: wrong
    index:
      mapping: {"o": {"type": "nested", "properties": {"t": {"type": "text", "term_vector": "yes"}}}}
      documents: [{"o": {"t": "a"}}, {"o": {"t": "a"}}]
    request: POST /liked-nested-term-vectors/_search
    body: {"query": {"nested": {"path": "o", "query": {"more_like_this": {"fields": ["o.t"], "like": {"_id": "0"}, "min_term_freq": 1, "min_doc_freq": 1}}}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  prefixes-of-wildcards:
    case: '`match_bool_prefix` on a `wildcard` field'
    opensearch: may miss values with the prefix
    diagon: finds them, as in a `keyword`
    why: wrong
    index:
      mapping: {"w": {"type": "wildcard"}}
      documents: [{"w": "red fox"}]
    request: POST /prefixes-of-wildcards/_search
    body: {"query": {"match_bool_prefix": {"w": "red fo"}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  stored-ranges:
    case: '`stored_fields` with a range field or a `geo_shape`'
    opensearch: returns the text of a Java object, or nothing
    diagon: returns the value
    why: wrong
    index:
      mapping: {"r": {"type": "long_range", "store": true}}
      documents: [{"r": {"gte": 1, "lte": 2}}]
    request: POST /stored-ranges/_search
    body: {"stored_fields": ["r"]}
    shows: {at: /hits/hits/0/fields/r/0, opensearch: "[1 : 2]", diagon: {"gte": 1, "lte": 2}}

  values-of-wildcards:
    case: '`cardinality`, `terms`, descending sorts, `fields` and highlights of a `wildcard` field'
    opensearch: may miscount, sorts upwards, returns sorted doc values, and marks few matches
    diagon: as for a `keyword`
    why: wrong
    index:
      mapping: {"w": {"type": "wildcard"}}
      documents: [{"w": "a"}, {"w": "b"}]
    request: POST /values-of-wildcards/_search
    body: {"sort": {"w": "desc"}}
    shows: {at: /hits/hits/0/_id, opensearch: "0", diagon: "1"}

  copies-of-binaries:
    case: '`copy_to` and multi-fields of a `binary` field that is stored or has doc values'
    opensearch: get the text of another field
    diagon: get its text
    why: wrong
    index:
      mapping: {"b": {"type": "binary", "store": true, "copy_to": "k"}, "k": {"type": "keyword"}}
      documents: [{"x": "other", "b": "Zm94"}]
    request: POST /copies-of-binaries/_search
    body: {"query": {"term": {"k": "Zm94"}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  nested-without-objects:
    case: A `nested` field with `disable_objects`
    opensearch: indexes no nested documents
    diagon: indexes them
    why: wrong
    index:
      mapping: {"o": {"type": "nested", "disable_objects": true}}
      documents: [{"o": {"a": 1}}]
    request: POST /nested-without-objects/_search
    body: {"query": {"nested": {"path": "o", "query": {"match_all": {}}}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  prefix-of-split-keywords:
    case: '`match_bool_prefix` and query strings on a `keyword` with a normalizer and `split_queries_on_whitespace`'
    opensearch: may not split the text
    diagon: splits it
    why: wrong
    index:
      mapping: {"k": {"type": "keyword", "normalizer": "lowercase", "split_queries_on_whitespace": true}}
      documents: [{"k": "fox"}]
    request: POST /prefix-of-split-keywords/_search
    body: {"query": {"match_bool_prefix": {"k": "red fo"}}}
    shows: {at: /hits/total/value, opensearch: 0, diagon: 1}

  fields-of-token-counts:
    case: '`fields` with several values of a `token_count`, `scaled_float` or `completion`'
    opensearch: sorts them, drops a `null_value`, or keeps arrays within the array
    diagon: lists them like those of other fields
    why: wrong
    index:
      mapping: {"n": {"type": "token_count", "analyzer": "standard"}}
      documents: [{"n": ["a b", "a"]}]
    request: POST /fields-of-token-counts/_search
    body: {"fields": ["n"]}
    shows: {at: /hits/hits/0/fields/n/0, opensearch: 1, diagon: 2}

  ranges-of-booleans:
    case: Scores of a range, or of `terms` with both values, of a `boolean` without doc values
    opensearch: those of a term
    diagon: constant, as with doc values
    why: wrong
    index:
      mapping: {"b": {"type": "boolean", "doc_values": false}}
      documents: [{"b": true}]
    request: POST /ranges-of-booleans/_search
    body: {"query": {"range": {"b": {"lte": true}}}}
    shows: {at: /hits/hits/0/_score, opensearch: 0.13076457, diagon: 1.0}

  scores-of-included-objects:
    case: Scores and the `fielddata_frequency_filter` of a nested field with `include_in_parent` or `include_in_root`
    opensearch: count each value twice
    diagon: count it once
    why: wrong
    index:
      mapping: {"o": {"type": "nested", "include_in_parent": true}}
      documents: [{"o": {"t": "a"}}]
    request: POST /scores-of-included-objects/_search
    body: {"query": {"match": {"o.t": "a"}}}
    shows: {at: /hits/hits/0/_score, opensearch: 0.082873434, diagon: 0.13076457}

  resolution-of-all:
    case: '`GET _resolve/index/_all`'
    opensearch: finds nothing
    diagon: finds the same as `*`
    why: wrong
    request: GET /_resolve/index/_all?filter_path=indices.attributes
    shows: {at: /indices/0/attributes/0, opensearch: null, diagon: open}

  error-of-terms-in-batches:
    case: '`doc_count_error_upper_bound` of `terms` with more shards than `batched_reduce_size`'
    opensearch: takes a batch with `shard_size` terms for a shard that has left terms out
    diagon: is the same as without batches
    why: chance
    request: POST /sharded/_search?batched_reduce_size=2
    body: {"size": 0, "aggs": {"a": {"terms": {"field": "number", "size": 1, "shard_size": 5}}}}
    shows: {at: /aggregations/a/doc_count_error_upper_bound, diagon: 0}
