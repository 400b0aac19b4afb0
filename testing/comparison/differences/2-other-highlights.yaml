title: Other highlights
text: The hits are the same, and other words or fragments are marked.
differences:
  missing-highlights:
    case: Highlights of words in `function_score`, `combined_fields` and `cross_fields` queries beside a phrase or span query, in `more_like_this`, `intervals` and `field_masking_span`
    opensearch: may be missing
    diagon: present
    why: wrong
    request: POST /small/_search
    body: {
      "_source": false,
      "query": {"bool": {"should": [{"match_phrase": {"title": "quick brown"}}, {"combined_fields": {"query": "fox", "fields": ["title", "body"]}}]}},
      "highlight": {"fields": {"title": {}}}}
    shows: {at: /hits/hits/0/highlight/title/0, opensearch: "<em>quick</em> <em>brown</em> fox", diagon: "<em>quick</em> <em>brown</em> <em>fox</em>"}

  highlights-of-top-terms:
    case: 'Highlights of a query with `"rewrite": "top_terms_N"`'
    opensearch: all terms of the pattern
    diagon: the N terms that the query searches
    why: wrong
    request: POST /small/_search
    body: {"_source": false, "query": {"prefix": {"title": {"value": "qu", "rewrite": "top_terms_1"}}}, "highlight": {"fields": {"title": {}}}}
    shows: {at: /hits/hits/0/highlight/title/0, opensearch: "<em>quack</em> <em>quickly</em> brown foxes", diagon: "<em>quack</em> quickly brown foxes"}

  highlights-of-excluded-spans:
    case: Highlights of `span_not`
    opensearch: may mark words that it excludes
    diagon: marks only its matches
    why: wrong
    index:
      mapping: {"title": {"type": "text"}}
      documents: [{"title": "brown bank and brown fox"}]
    request: POST /highlights-of-excluded-spans/_search
    body: {"_source": false, "query": {"span_not": {"include": {"span_term": {"title": "brown"}}, "exclude": {"span_term": {"title": "fox"}}, "dist": 1}},
        "highlight": {"fields": {"title": {}}}}
    shows: {at: /hits/hits/0/highlight/title/0, opensearch: "<em>brown</em> bank and <em>brown</em> fox", diagon: "<em>brown</em> bank and brown fox"}

  plain-highlights-of-phrase-prefixes:
    case: The `plain` highlighter for `match_phrase_prefix`, in a value that has no word with the prefix
    opensearch: marks the other words of the phrase
    diagon: marks nothing
    why: wrong
    index:
      mapping: {"t": {"type": "text"}}
      documents: [{"t": ["red", "red fox"]}]
    request: POST /plain-highlights-of-phrase-prefixes/_search
    body: {"query": {"match_phrase_prefix": {"t": "red fo"}}, "highlight": {"type": "plain", "fields": {"t": {}}}}
    shows: {at: /hits/hits/0/highlight/t/0, opensearch: "<em>red</em>", diagon: "<em>red</em> <em>fox</em>"}

  highlights-beyond-max-expansions:
    case: Highlights of `match_phrase_prefix` with `max_expansions`
    opensearch: all words with the prefix
    diagon: the words that the query searches
    why: wrong
    request: POST /small/_search
    body: {"_source": false, "query": {"match_phrase_prefix": {"title": {"query": "qu", "max_expansions": 1}}}, "highlight": {"fields": {"title": {}}}}
    shows: {at: /hits/hits/0/highlight/title/0, opensearch: "<em>quack</em> <em>quickly</em> brown foxes", diagon: "<em>quack</em> quickly brown foxes"}

  highlights-beside-empty-date-range:
    case: Highlights of a `bool` query that requires a range of dates that no document is in
    opensearch: none
    diagon: those of its other clauses
    why: chance
    request: POST /small/_search
    body: {
      "_source": false,
      "query": {"bool": {"should": [
        {"term": {"title": "brown"}}, {"bool": {"must": [{"term": {"title": "fox"}}, {"range": {"at": {"gte": "2030-01-01"}}}]}}]}},
      "highlight": {"fields": {"title": {}}}}
    shows: {at: /hits/hits/0/highlight/title/0, opensearch: "quick <em>brown</em> fox", diagon: "quick <em>brown</em> <em>fox</em>"}

  matched-fields-with-term-vectors:
    case: '`matched_fields` of the `unified` highlighter on a field with term vectors'
    opensearch: marks only words that equal a term of the other field
    diagon: marks the words that the other field matches
    why: wrong
    request: POST /small/_search
    body: {"_source": false, "query": {"match": {"title.english": "dogs"}}, "highlight": {"fields": {"title.vectors": {"matched_fields": ["title.english"]}}}}
    shows: {at: /hits/hits/0/highlight/title.vectors/0, opensearch: "lazy <em>dog</em> and quick dogs", diagon: "lazy <em>dog</em> and quick <em>dogs</em>"}

  tags-of-matched-fields:
    case: The tag of a word that several `matched_fields` of `fvh` match
    opensearch: that of one of the fields
    diagon: that of the first field in the list
    why: chance
    request: POST /small/_search
    body: {
      "size": 1, "_source": false, "query": {"bool": {"should": [{"term": {"title.stems": "fox"}}, {"term": {"title.vectors": "fox"}}]}},
      "highlight": {"fields": {"title.vectors": {
        "type": "fvh", "matched_fields": ["title.vectors", "title.stems"], "pre_tags": ["<a>", "<b>"], "post_tags": ["</a>", "</b>"]}}}}
    shows: {at: /hits/hits/0/highlight/title.vectors/0, opensearch: "the <a>fox</a>", diagon: "the <b>fox</b>"}

  fragments-of-plain-highlighter:
    case: Fragments of the `plain` highlighter for phrases
    opensearch: may be longer, which depends on the hits before
    diagon: have the requested size
    why: chance
    index:
      mapping: {"title": {"type": "text"}}
      documents: [{"title": "x x x x x x x x x x x x x x x x x x a b"}, {"title": "a b x x x x x x x x x x x x x x x x x x"}]
    request: POST /fragments-of-plain-highlighter/_search
    body: {"_source": false, "query": {"match_phrase": {"title": "a b"}}, "highlight": {"fields": {"title": {"type": "plain", "fragment_size": 10}}}}
    shows: {at: /hits/hits/1/highlight/title/0, opensearch: "<em>a</em> <em>b</em> x x x x x x x x x x x x x x x x x x", diagon: "<em>a</em> <em>b</em> x x x"}

  sentence-boundary-after-abbreviation:
    case: Fragments of a text with a semicolon after an abbreviation, such as `U.S.;`
    opensearch: may begin at the semicolon
    diagon: begin with the sentence
    why: wrong
    index:
      mapping: {"title": {"type": "text"}}
      documents: [{"title": "a dog of the U.S.; the fox is here. end"}]
    request: POST /sentence-boundary-after-abbreviation/_search
    body: {"_source": false, "query": {"match": {"title": "fox"}}, "highlight": {"fields": {"title": {"fragment_size": 30}}}}
    shows: {at: /hits/hits/0/highlight/title/0, opensearch: ".; the <em>fox</em> is here. end", diagon: "a dog of the U.S.; the <em>fox</em> is here"}

  highlights-of-indexed-prefixes:
    case: Highlights of prefixes and phrases that `index_prefixes`, `index_phrases` or `search_as_you_type` find, of prefixes in `match_only_text`, and of terms in a `keyword` that is not indexed
    opensearch: may be missing
    diagon: present
    why: wrong
    index:
      mapping: {"t": {"type": "text", "index_prefixes": {}}}
      documents: [{"t": "fox"}]
    request: POST /highlights-of-indexed-prefixes/_search
    body: {"query": {"prefix": {"t": "fo"}}, "highlight": {"fields": {"t": {}}}}
    shows: {at: /hits/hits/0/highlight/t/0, opensearch: null, diagon: "<em>fox</em>"}

  highlights-by-offsets:
    case: Highlights of a field with offsets, in arrays of objects, and in percolated documents with nested objects or several values
    opensearch: may use the offsets of another document or value, so marks are missing or misplaced
    diagon: marks the words
    why: wrong
    index:
      mapping: {"q": {"type": "percolator"}, "n": {"type": "nested"}, "t": {"type": "text", "term_vector": "with_positions_offsets"}}
      documents: [{"q": {"term": {"t": "fox"}}}]
    request: POST /highlights-by-offsets/_search
    body: {"query": {"percolate": {"field": "q", "documents": [{"t": "red", "n": {}}, {"t": "fox"}]}}, "highlight": {"fields": {"t": {}}}}
    shows: {at: /hits/hits/0/highlight/1_t/0, opensearch: null, diagon: "<em>fox</em>"}
