# The analysis components of OpenSearch, with values for their parameters. A key may name several components that share parameters.
# A parameter with ! is nearly always given.
values:
  - &flag [true, false, "true"]
  - &size [1, 2, 2, 3, "5", 0]
  - &words [[the, de, la, и, der], "a,of", [fox], [], _none_, _english_, [_german_, _french_], _thai_]
  - &pattern ['\W+', '(?i)[ae]', '(\p{L})(\d)', '(?U)\b\w''', '^(.)(.*)$', '\s', '(', '[^\p{IsLatin}]']
  - &flags [CASE_INSENSITIVE, "UNICODE_CASE|CASE_INSENSITIVE", UNICODE_CHARACTER_CLASS, COMMENTS]
  - &replacement ["", " ", "$1", "$2-$1", '\$']
  - &script [{source: "token.getTerm().length() > 3"}, {source: "token.position % 2 == 0 || token.type == '<NUM>'"}, {source: "token.x"}]
  - &filters [[lowercase], [reverse, uppercase], ["lowercase, porter_stem", asciifolding]]
  - &synonyms [["fox, lazy dog", "de => of the", "wi fi, wifi, wireless net"], ["the, a"], ['quick, fast\, very => brown rapid'], "fox => dog", ["a => b => c"]]

analyzer:
  ? arabic, armenian, basque, bengali, brazilian, bulgarian, catalan, chinese, cjk, czech, danish, dutch, english, estonian, finnish, french, galician,
    german, greek, hindi, hungarian, indonesian, irish, italian, latvian, lithuanian, norwegian, persian, portuguese, romanian, russian, sorani, spanish,
    swedish, turkish, thai
  : {stopwords: *words, stem_exclusion: [[running, Dateien], _none_], stopwords_case: *flag}
  standard, simple, whitespace, keyword, stop: {stopwords: *words, max_token_length: *size}
  pattern: {pattern: *pattern, flags: *flags, lowercase: *flag, stopwords: *words}
  fingerprint: {separator: ["+", ab], max_output_size: [10, 255], stopwords: *words}
  snowball: {language: [English, German, Russian, Klingon], stopwords: *words}

tokenizer:
  standard, classic, uax_url_email, whitespace: {max_token_length: *size}
  keyword: {buffer_size: *size}
  letter, lowercase, thai: {}
  ngram, edge_ngram: {min_gram: *size, max_gram: *size, token_chars: [[letter], [letter, digit], "whitespace,symbol", [custom], [x]], custom_token_chars: ["-_"]}
  char_group: {tokenize_on_chars: [[whitespace, "-"], ['\n', punctuation], ['\u0041'], [ab]], max_token_length: *size}
  path_hierarchy, PathHierarchy: {delimiter: [" ", "-", ä, ab], replacement: ["/", "+"], reverse: *flag, skip: *size}
  pattern: {pattern: *pattern, flags: *flags, group: [-1, 0, 1]}
  simple_pattern, simple_pattern_split: {pattern: ["[a-z]+", " ", "[0-9]{2}", "("]}

char_filter:
  html_strip: {escaped_tags: [[b], [p, br]]}
  mapping: {mappings!: [["a => b", "ß => ss"], ['\u0020 => _'], ["- =>", ":) => happy"], ["# => x", "#comment"], [x]]}
  pattern_replace: {pattern!: *pattern, flags: *flags, replacement: *replacement}

filter:
  ? apostrophe, arabic_normalization, arabic_stem, bengali_normalization, brazilian_stem, cjk_width, classic, czech_stem, decimal_digit, dutch_stem,
    flatten_graph, french_stem, german_normalization, german_stem, hindi_normalization, indic_normalization, keyword_repeat, kstem,
    persian_normalization, persian_stem, porter_stem, remove_duplicates, reverse, russian_stem, scandinavian_folding, scandinavian_normalization,
    serbian_normalization, sorani_normalization, trim, type_as_payload, uppercase, standard, nGram, edgeNGram
  : {}
  asciifolding: {preserve_original: *flag}
  cjk_bigram: {ignored_scripts: [[han], [hiragana, hangul]], output_unigrams: *flag}
  common_grams: {common_words!: *words, ignore_case: *flag, query_mode: *flag}
  concatenate_graph: {token_separator: ["+", "", ab], max_graph_expansions: [1, 100], preserve_position_increments: *flag}
  condition: {script!: *script, filter!: *filters}
  predicate_token_filter: {script!: *script}
  delimited_payload: {delimiter: ["~", "|"], encoding: [float, int, identity]}
  delimited_term_freq: {delimiter: ["~", "|"]}
  dictionary_decompounder: {word_list!: [[datei, name, form, shot]], min_word_size: *size, min_subword_size: *size, max_subword_size: [4, 15], only_longest_match: *flag}
  hyphenation_decompounder: {word_list!: [[datei]], hyphenation_patterns_path: [missing.xml]}
  hunspell: {locale: [xx]}
  ngram, edge_ngram: {min_gram: *size, max_gram: *size, preserve_original: *flag, side: [front, back]}
  elision: {articles!: [[l, d], "qu,L"], articles_case: *flag}
  fingerprint: {separator: ["+", ab], max_output_size: [10, 255]}
  keep: {keep_words!: *words, keep_words_case: *flag}
  keep_types: {types!: [["<NUM>"], ["<ALPHANUM>", word]], mode: [include, exclude, x]}
  keyword_marker: {keywords!: *words, keywords_pattern: ['.*ing'], ignore_case: *flag}
  length: {min: *size, max: *size}
  limit: {max_token_count: *size, consume_all_tokens: *flag}
  lowercase: {language: [greek, irish, turkish, x]}
  min_hash: {hash_count: [1, 2], bucket_count!: [1, 4], hash_set_size: [1, 3], with_rotation: *flag}
  multiplexer: {filters!: *filters, preserve_original: *flag}
  pattern_capture: {patterns!: [['(\p{Lu}\p{Ll}+)', '(\d{1,2})'], ['([^@]+)']], preserve_original: *flag}
  pattern_replace: {pattern!: *pattern, flags: *flags, replacement: *replacement, all: *flag}
  shingle: {
    min_shingle_size: [2, 3], max_shingle_size: [2, 3, 7], output_unigrams: *flag, output_unigrams_if_no_shingles: *flag, token_separator: ["", "+"],
    filler_token: ["", x]}
  snowball: {language: [Arabic, English, Finnish, German, German2, Italian, Kp, Lovins, Russian, Turkish]}
  stemmer:
    language!: [
      arabic, armenian, basque, bengali, brazilian, bulgarian, catalan, czech, danish, dutch, dutch_kp, english, light_english, porter2, minimal_english,
      plural_english, possessive_english, estonian, finnish, light_finnish, french, light_french, minimal_french, galician, minimal_galician, german, german2,
      light_german, minimal_german, greek, hindi, hungarian, light_hungarian, indonesian, irish, italian, light_italian, latvian, lithuanian, norwegian,
      light_norwegian, minimal_norwegian, light_nynorsk, minimal_nynorsk, persian, portuguese, light_portuguese, minimal_portuguese, portuguese_rslp, romanian,
      russian, light_russian, spanish, light_spanish, sorani, swedish, light_swedish, turkish]
  stemmer_override: {rules!: [["running, runs => run", "de => of"], [x]]}
  stop: {stopwords: *words, ignore_case: *flag, remove_trailing: *flag}
  synonym, synonym_graph: {synonyms!: *synonyms, expand: *flag, lenient: *flag, synonym_analyzer: [standard, simple]}
  truncate: {length!: *size}
  unique: {only_on_same_position: *flag}
  word_delimiter, word_delimiter_graph: {
    catenate_all: *flag, catenate_numbers: *flag, catenate_words: *flag, generate_number_parts: *flag, generate_word_parts: *flag, preserve_original: *flag,
    split_on_case_change: *flag, split_on_numerics: *flag, stem_english_possessive: *flag, adjust_offsets: *flag, protected_words: [[Wi-Fi]],
    type_table: [["- => ALPHA", '\u002E => DIGIT']]}
