# The indices of the differences that have none of their own.
small:
  mapping: &mapping {
    "title": {
      "type": "text",
      "fields": {
        "vectors": {"type": "text", "term_vector": "with_positions_offsets"}, "english": {"type": "text", "analyzer": "english"},
        "stems": {"type": "text", "analyzer": "english", "term_vector": "with_positions_offsets"}, "phrases": {"type": "text", "index_phrases": true}}},
    "body": {"type": "text"}, "tag": {"type": "keyword"}, "flag": {"type": "boolean"}, "number": {"type": "integer"}, "price": {"type": "double"},
    "at": {"type": "date"}, "precise": {"type": "date_nanos"}, "place": {"type": "geo_point", "store": true}, "area": {"type": "geo_shape"},
    "address": {"type": "ip"}, "unsigned": {"type": "unsigned_long"}, "scaled": {"type": "scaled_float", "scaling_factor": 10},
    "dates": {"type": "date_range"}, "flat": {"type": "flat_object"}, "first": {"type": "keyword", "copy_to": "all"}, "all": {"type": "keyword"},
    "review": {"type": "nested", "properties": {"by": {"type": "text"}}}}
  documents: &documents [
    {
      "title": "quick brown fox", "body": "", "tag": "red", "flag": true, "number": [1, 2, 6], "price": 1.5, "at": "2020-01-01",
      "precise": "2020-01-01T00:00:00.000000001Z", "place": [10.3, 20.7], "area": "POINT (1 2)", "address": "10.0.0.1", "unsigned": 1, "scaled": 1.7,
      "dates": {"gte": 1577836800000}, "flat": {"a": "x"}, "first": "a", "review": [{"by": "ann"}]},
    {
      "title": "quack quickly brown foxes", "body": "lazy dog", "tag": "", "flag": false, "number": -5, "price": 12.5, "at": "2020-01-03",
      "unsigned": 18446744073709551615, "scaled": 2.5},
    {
      "title": "lazy dog and quick dogs", "body": "fox", "tag": ["red", "blue"], "flag": true, "number": 7, "price": 40.1, "at": "2020-03-01",
      "place": [50, 5]},
    {"title": "the fox", "tag": "green", "number": 7, "price": 41.3, "at": "2020-03-02"}]

sharded:
  settings: {"number_of_shards": 3}
  mapping: *mapping
  documents: *documents

# For requests that store queries and documents.
stored:
  mapping: {"query": {"type": "percolator"}, "title": {"type": "text"}, "tag": {"type": "keyword"}, "topics": {"type": "rank_features"}}
