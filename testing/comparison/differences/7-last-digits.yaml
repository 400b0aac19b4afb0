title: Last digits
text: Numbers differ by rounding.
differences:
  last-digits-of-scores:
    case: Scores that are sums of several terms
    opensearch: in single precision
    diagon: the last digit may differ
    why: digits
    request: POST /small/_search
    body: {"_source": false, "query": {"match": {"title": {"query": "fox foxes", "fuzziness": 2}}}}
    shows: {at: /hits/max_score, opensearch: 0.5093994, diagon: 0.5093995}

  last-digits-of-sums:
    case: Sums of floating-point numbers, and the statistics from them
    opensearch: in double precision
    diagon: the last digits may differ
    why: digits
    index:
      mapping: {"price": {"type": "double"}}
      documents: [{"price": 0.6}, {"price": 0.7}, {"price": 0.4}, {"price": 0.7}, {"price": 0.2}, {"price": 0.2}, {"price": 0.3}, {"price": 0.5}]
    request: POST /last-digits-of-sums/_search
    body: {"size": 0, "aggs": {"a": {"extended_stats": {"field": "price"}}}}
    shows: {at: /aggregations/a/avg, opensearch: 0.45, diagon: 0.44999999999999996}

  distance-of-point-to-itself:
    case: The distance of a point to itself in a sort
    opensearch: '0'
    diagon: a few millimetres, the precision of doc values
    why: digits
    request: POST /small/_search
    body: {"_source": false, "size": 1, "sort": [{"_geo_distance": {"place": [10.3, 20.7]}}]}
    shows: {at: /hits/hits/0/sort/0, opensearch: 0.0, diagon: 0.004576211714851606}

  last-digits-of-distances:
    case: Distances in a sort
    opensearch: in double precision
    diagon: the last digits may differ, and so the order of points that are equally far
    why: digits
    request: POST /small/_search
    body: {"_source": false, "size": 1, "sort": [{"_geo_distance": {"place": [144, -42], "unit": "km"}}]}
    shows: {at: /hits/hits/0/sort/0, opensearch: 10709.535839403596, diagon: 10709.535839403597}

  digits-of-scaled-float:
    case: Sort values and `terms` keys of a `scaled_float`
    opensearch: may have an error in the last digit, such as `1.7000000000000002`
    diagon: '`1.7`'
    why: digits
    request: POST /small/_search
    body: {"size": 0, "aggs": {"a": {"terms": {"field": "scaled"}}}}
    shows: {at: /aggregations/a/buckets/0/key, opensearch: 1.7000000000000002, diagon: 1.7}
