#pragma once

#include <limits>
#include <random>
#include <string>

#include "diagon/v1/search.pb.h"

namespace diagon::fuzz {

// Generates random search requests, as coordinators send them, over the fields of every_field. The file has over 400
// lines because queries and aggregations contain each other.
class RequestGenerator {
 public:
  explicit RequestGenerator(unsigned seed) : random_(seed) {}

  v1::ShardSearchRequest search() {
    v1::ShardSearchRequest request;
    if (!one_in(4)) *request.mutable_query() = query(3);
    if (one_in(12)) {
      auto& hybrid = *request.mutable_query()->mutable_bool_();
      hybrid.set_hybrid(!one_in(8));
      for (unsigned n = pick(3); n > 0; --n) *hybrid.add_should() = query(1);
      request.set_hybrid_depth(1 + pick(30));
    }
    if (one_in(8)) *request.mutable_post_filter() = query(1);
    request.set_size(one_in(4) ? 0 : one_in(8) ? 10'000 : 1 + pick(20));
    request.set_track_total_hits_up_to(one_in(3) ? 0 : one_in(2) ? UINT64_MAX : pick(100));
    request.set_now_millis(1'700'000'000'000);
    request.set_max_buckets(65'535);
    request.set_memory_limit_bytes(64 << 20);
    if (one_in(10)) request.set_min_score(static_cast<float>(pick(3)));
    if (one_in(10)) request.set_terminate_after(1 + pick(50));
    request.set_track_scores(one_in(5));
    if (one_in(2)) add_sort(request);
    if (one_in(8)) request.set_collapse_field(field());
    for (unsigned n = one_in(2) ? 0 : 1 + pick(2); n > 0; --n) *request.add_aggregations() = aggregation(3);
    for (unsigned n = one_in(4) ? 1 + pick(2) : 0; n > 0; --n) rescore(*request.add_rescores());
    if (one_in(3)) *request.mutable_fetch() = fetch();
    if (one_in(6)) suggester(*request.add_suggesters());
    if (one_in(8)) similar_terms(*request.add_term_suggesters());
    if (one_in(8)) phrases(*request.add_phrase_suggesters());
    if (one_in(10)) *request.add_collate_queries() = query(1);
    return request;
  }

  void rescore(v1::Rescore& rescore) {
    rescore.set_window_size(one_in(4) ? 10'000 : pick(30));
    rescore.set_query_weight(static_cast<float>(pick(3)));
    rescore.set_rescore_query_weight(static_cast<float>(pick(3)));
    rescore.set_score_mode(static_cast<v1::Rescore::ScoreMode>(pick(5)));
    *rescore.mutable_query() = query(1);
  }

  void similar_terms(v1::TermSuggester& suggester) {
    suggester.set_field(one_in(4) ? field() : "body");
    suggester.set_text(text());
    suggester.set_size(pick(5));
    suggester.set_shard_size(pick(8));
    suggester.set_mode(static_cast<v1::TermSuggester::Mode>(pick(3)));
    suggester.set_distance(static_cast<v1::TermSuggester::Distance>(pick(4)));
    suggester.set_sort_by_frequency(one_in(2));
    suggester.set_accuracy(static_cast<float>(pick(10)) / 10);
    suggester.set_max_edits(1 + pick(2));
    suggester.set_max_inspections(pick(6));
    suggester.set_max_term_freq(one_in(2) ? 0.5f : 100);
    suggester.set_min_doc_freq(one_in(2) ? 0.1f : static_cast<float>(pick(4)));
    suggester.set_prefix_length(pick(3));
    suggester.set_min_word_length(pick(5));
  }

  void phrases(v1::PhraseSuggester& suggester) {
    suggester.set_field(one_in(4) ? field() : "body");
    suggester.set_text(text() + " " + text());
    suggester.set_shard_size(pick(8));
    for (unsigned n = pick(3); n > 0; --n) similar_terms(*suggester.add_generators());
    suggester.set_real_word_error_likelihood(0.95f);
    suggester.set_confidence(static_cast<float>(pick(3)));
    suggester.set_max_errors(one_in(2) ? 0.5f : static_cast<float>(pick(4)));
    suggester.set_separator(" ");
    suggester.set_gram_size(pick(4));
    suggester.set_force_unigrams(one_in(2));
    suggester.set_token_limit(pick(12));
    suggester.set_smoothing(static_cast<v1::PhraseSuggester::Smoothing>(pick(3)));
    for (unsigned n = pick(4); n > 0; --n) suggester.add_smoothing_parameters(0.3);
  }

  void suggester(v1::CompletionSuggester& suggester) {
    static const char* const kTexts[] = {"fox", "f", "fix 1", "x", "", "fox 12\xC3\xA4"};
    suggester.set_field("name");
    suggester.set_size(1 + pick(5));
    suggester.set_skip_duplicates(one_in(2));
    suggester.set_regex(one_in(3));
    suggester.set_text(suggester.regex() ? pattern() : any(kTexts));
    if (one_in(2)) return;
    auto& fuzzy = *suggester.mutable_fuzzy();
    fuzzy.set_edits(pick(4));
    fuzzy.set_transpositions(one_in(2));
    fuzzy.set_min_length(pick(4));
    fuzzy.set_prefix_length(pick(3));
    fuzzy.set_unicode_aware(one_in(2));
  }

  v1::FetchSpec fetch() {
    v1::FetchSpec spec;
    spec.set_source(one_in(2));
    spec.set_now_millis(1'700'000'000'000);
    for (unsigned n = pick(3); n > 0; --n) spec.add_docvalue_fields()->set_field(one_in(6) ? "*" : field());
    if (one_in(4)) spec.add_stored_fields(one_in(2) ? "*" : field());
    if (!one_in(3)) {
      *spec.mutable_query() = query(2);
      spec.mutable_query()->set_name("named");
    }
    if (one_in(6)) *spec.add_inner_hits() = inner_hits();
    spec.set_named_query_scores(one_in(2));
    spec.set_explain(one_in(3));
    if (one_in(6)) rescore(*spec.add_rescores());
    if (one_in(2)) return spec;
    auto& highlight = *spec.mutable_highlight()->add_fields();
    highlight.set_field(one_in(5) ? "*" : field());
    highlight.set_fragment_size(pick(40));
    highlight.set_number_of_fragments(pick(4));
    highlight.set_no_match_size(pick(20));
    highlight.set_require_field_match(one_in(2));
    highlight.set_order_by_score(one_in(2));
    highlight.add_pre_tags("<em>");
    highlight.add_post_tags("</em>");
    if (one_in(4)) *highlight.mutable_highlight_query() = query(1);
    return spec;
  }

  // Of children, parents or nested documents.
  v1::InnerHits inner_hits() {
    v1::InnerHits hits = top_hits();
    if (one_in(3)) {
      hits.mutable_query()->mutable_has_child()->set_type("answer");
      *hits.mutable_query()->mutable_has_child()->mutable_query() = query(1);
    } else if (one_in(2)) {
      hits.mutable_query()->mutable_has_parent()->set_parent_type("question");
      *hits.mutable_query()->mutable_has_parent()->mutable_query() = query(1);
    } else {
      hits.mutable_query()->mutable_nested()->set_path("comments");
      *hits.mutable_query()->mutable_nested()->mutable_query() = query(1);
    }
    return hits;
  }
  v1::InnerHits top_hits() {
    v1::InnerHits hits;
    hits.set_from(pick(3));
    hits.set_size(pick(5));
    hits.set_track_scores(one_in(2));
    *hits.mutable_fetch() = fetch();
    if (one_in(2)) return hits;
    auto& sort = *hits.add_sort();
    sort.set_field(field());
    sort.set_unmapped_type("long");
    if (one_in(3)) sort.mutable_nested()->set_path("comments");
    return hits;
  }

 private:
  unsigned pick(unsigned bound) { return static_cast<unsigned>(random_() % bound); }
  bool one_in(unsigned n) { return pick(n) == 0; }
  template <typename T, size_t N>
  const T& any(const T (&values)[N]) {
    return values[pick(N)];
  }

  std::string field() {
    static const char* const kFields[] = {
        "body",  "tag",           "number",   "price", "flag",  "when",   "address",  "big",      "small",
        "ratio", "scaled",        "body.raw", "also",  "plain", "column", "nothing",  "unmapped", "_id",
        "join",  "join#question", "area",     "place", "rank",  "topics", "topics.a", "name",     "vector"};
    static const char* const kUnused[] = {"body", "tag", "number", "price", "flag", "when", "address", "big"};
    return one_in(6) ? std::string("unused_") + any(kUnused) : any(kFields);
  }
  std::string text() {
    static const char* const kTexts[] = {
        "",         "t1",          "t2",  "quick", "the quick fox w3", "w3 jumps",   "true",        "5", "-1.5",
        "10.0.0.3", "10.0.0.0/28", "::1", "now",   "now-1d/d",         "2020-02-29", "2020||+1M/M", "x", "\xC3\xA4"};
    return any(kTexts);
  }
  v1::Value value() {
    static constexpr int64_t kWhole[] = {0, 1, -1, 3, 42, INT32_MAX, INT64_MAX, INT64_MIN, 1'600'000'000'000};
    static constexpr double kReal[] = {0.5, -0.0, 1e308, -1e308, 1e-320, 9.3e18, 3};
    v1::Value drawn;
    switch (pick(8)) {
      case 0:
      case 1: drawn.set_long_value(any(kWhole)); break;
      case 2: drawn.set_double_value(any(kReal)); break;
      case 3: drawn.set_bool_value(one_in(2)); break;
      case 4: drawn.set_unsigned_long_value(UINT64_MAX - pick(2)); break;
      default: drawn.set_string_value(text());
    }
    return drawn;
  }
  std::string pattern() {
    static const char* const kPatterns[] = {"t.*",     "(a|t)[0-9]?", "((a{100}){100}){2}", "~(t1)&.+", "(a?){50}t1",
                                            "<1-100>", ".*k",         "((t|w)*1?){9}",      "[^a]@",    "((((w))))3"};
    return any(kPatterns);
  }

  v1::MatchQuery match() {
    v1::MatchQuery query;
    query.set_field(field());
    *query.mutable_query() = value();
    if (one_in(3)) query.set_operator_(v1::AND);
    if (one_in(4)) query.set_minimum_should_match(one_in(2) ? "2" : "-50%");
    if (one_in(5)) query.mutable_fuzziness()->set_auto_(true);
    query.set_lenient(one_in(2));
    query.set_zero_terms_all(one_in(4));
    if (one_in(6)) query.set_cutoff_frequency(one_in(2) ? 0.5f : 3.0f);
    query.set_last_token_is_prefix(one_in(6));
    return query;
  }

  v1::Query query(unsigned depth) {
    v1::Query query;
    if (one_in(6)) query.set_boost(static_cast<float>(pick(4)) / 2);
    if (one_in(10)) {
      if (one_in(2)) {
        query.mutable_intervals()->set_field(one_in(6) ? field() : "body");
        intervals(*query.mutable_intervals()->mutable_rule(), 3);
      } else {
        span(*query.mutable_span(), 3);
      }
      return query;
    }
    if (depth > 0 && one_in(3)) {
      compound(query, depth - 1);
      return query;
    }
    switch (pick(22)) {
      case 21: knn(*query.mutable_knn(), depth); break;
      case 0: query.mutable_match_all(); break;
      case 1: query.mutable_match_none(); break;
      case 2:
        query.mutable_term()->set_field(field());
        *query.mutable_term()->mutable_value() = value();
        query.mutable_term()->set_case_insensitive(one_in(4));
        break;
      case 3:
        query.mutable_terms()->set_field(field());
        for (unsigned n = pick(4); n > 0; --n) *query.mutable_terms()->add_values() = value();
        if (one_in(3)) {
          v1::TermsSetQuery enough;
          enough.set_field(query.terms().field());
          *enough.mutable_values() = query.terms().values();
          enough.set_minimum_should_match_field(field());
          *query.mutable_terms_set() = std::move(enough);
        }
        break;
      case 4:
      case 5: *query.mutable_match() = match(); break;
      case 6: {
        auto& phrase = *query.mutable_match_phrase();
        phrase.set_field(field());
        phrase.mutable_query()->set_string_value(text());
        phrase.set_slop(pick(3));
        phrase.set_last_token_is_prefix(one_in(3));
        break;
      }
      case 7: {
        auto& several = *query.mutable_multi_match();
        for (unsigned n = pick(4); n > 0; --n) several.add_fields()->set_field(one_in(6) ? "*" : field());
        several.set_type(static_cast<v1::MultiMatchQuery::Type>(pick(6)));
        *several.mutable_match() = match();
        break;
      }
      case 8:
      case 9: {
        auto& range = *query.mutable_range();
        range.set_field(field());
        if (!one_in(4)) *range.mutable_from() = value();
        if (!one_in(4)) *range.mutable_to() = value();
        range.set_include_from(one_in(2));
        range.set_include_to(one_in(2));
        break;
      }
      case 10:
        query.mutable_prefix()->set_field(field());
        query.mutable_prefix()->set_value(text());
        break;
      case 11:
        query.mutable_wildcard()->set_field(field());
        query.mutable_wildcard()->set_value(one_in(2) ? "*1" : "t?*");
        break;
      case 12:
        query.mutable_regexp()->set_field(field());
        query.mutable_regexp()->set_value(pattern());
        query.mutable_regexp()->set_max_determinized_states(500);
        break;
      case 13:
        query.mutable_fuzzy()->set_field(field());
        *query.mutable_fuzzy()->mutable_value() = value();
        query.mutable_fuzzy()->mutable_fuzziness()->set_edits(pick(3));
        break;
      case 14: {
        static const char* const kDocuments[] = {"{\"body\":\"the quick fox w3\",\"tag\":\"t1\"}",
                                                 "{\"number\":[3,70]}",
                                                 "{\"unmapped\":1}",
                                                 "{\"number\":\"x\"}",
                                                 "[]",
                                                 "{"};
        query.mutable_percolate()->set_field(one_in(8) ? field() : "queries");
        for (unsigned n = one_in(9) ? 0 : 1 + pick(2); n > 0; --n)
          query.mutable_percolate()->add_documents(kDocuments[one_in(6) ? pick(6) : pick(3)]);
        break;
      }
      case 15: *query.mutable_geo_shape() = geo_shape(); break;
      case 16: {
        auto& feature = *query.mutable_rank_feature();
        feature.set_field(one_in(2) ? "rank" : one_in(2) ? "topics.b" : field());
        feature.set_function(static_cast<v1::RankFeatureQuery::Function>(pick(4)));
        if (one_in(2)) feature.set_pivot(one_in(4) ? 1e-38f : static_cast<float>(pick(20)));
        feature.set_scaling_factor(static_cast<float>(pick(3)));
        feature.set_exponent(static_cast<float>(pick(40)) / 4);
        break;
      }
      case 17: *query.mutable_more_like_this() = more_like_this(); break;
      case 18: {
        auto& feature = *query.mutable_distance_feature();
        feature.set_field(one_in(2) ? "when" : one_in(2) ? "place" : field());
        if (!one_in(4)) *feature.mutable_date() = value();
        feature.mutable_point()->set_latitude(pick(90));
        feature.set_pivot_nanos(int64_t{1'000'000'000} * pick(1'000'000));
        feature.set_pivot_meters(pick(1'000'000));
        break;
      }
      case 19: {
        auto& combined = *query.mutable_combined_fields();
        combined.add_fields()->set_field("body");
        if (one_in(2)) combined.add_fields()->set_field(one_in(4) ? "body*" : field());
        combined.mutable_fields(0)->set_boost(static_cast<float>(pick(4)));
        combined.set_query(text());
        if (one_in(3)) combined.set_operator_(v1::AND);
        break;
      }
      default: query.mutable_exists()->set_field(one_in(6) ? "*" : field());
    }
    return query;
  }

  void knn(v1::KnnQuery& knn, unsigned depth) {
    static constexpr float kValues[] = {0, 1, -2.5f, 3e38f, 1e-45f};
    knn.set_field(one_in(6) ? field() : "vector");
    for (unsigned n = one_in(10) ? pick(4) : 2; n > 0; --n) knn.add_vector(any(kValues));
    knn.set_k(one_in(4) ? 10'000 : pick(20));
    if (one_in(4)) knn.set_max_distance(any(kValues));
    if (one_in(4)) knn.set_min_score(any(kValues));
    knn.set_ef_search(pick(30));
    knn.set_oversample_factor(any(kValues));
    if (depth > 0 && one_in(2)) *knn.mutable_filter() = query(depth - 1);
  }

  void intervals(v1::IntervalsRule& rule, unsigned depth) {
    if (one_in(12)) rule.set_use_field(field());
    if (depth > 0 && one_in(3)) {
      rule.mutable_filter()->set_type(static_cast<v1::IntervalsRule::Filter::Type>(pick(8)));
      intervals(*rule.mutable_filter()->mutable_rule(), depth - 1);
    }
    int gaps = static_cast<int>(pick(5)) - 1;
    auto mode = static_cast<v1::IntervalsRule::Mode>(pick(3));
    switch (pick(depth > 0 ? 9 : 6)) {
      case 0: rule.mutable_prefix()->set_prefix(text()); break;
      case 1: rule.mutable_wildcard()->set_pattern(one_in(2) ? "*1" : "t?*"); break;
      case 2: rule.mutable_regexp()->set_pattern(pattern()); break;
      case 3:
        rule.mutable_fuzzy()->set_term(text());
        rule.mutable_fuzzy()->mutable_fuzziness()->set_edits(pick(3));
        rule.mutable_fuzzy()->set_prefix_length(pick(3));
        break;
      case 4:
      case 5:
        rule.mutable_match()->set_query(text());
        rule.mutable_match()->set_max_gaps(gaps);
        rule.mutable_match()->set_mode(mode);
        break;
      case 6:
        for (unsigned n = pick(4); n > 0; --n) intervals(*rule.mutable_any_of()->add_intervals(), depth - 1);
        break;
      default:
        for (unsigned n = pick(4); n > 0; --n) intervals(*rule.mutable_all_of()->add_intervals(), depth - 1);
        rule.mutable_all_of()->set_max_gaps(gaps);
        rule.mutable_all_of()->set_mode(mode);
    }
  }

  // Some have too few clauses, or clauses that are no span queries.
  void span(v1::SpanQuery& span, unsigned depth) {
    static constexpr int kDistances[] = {0, 1, 2, 7, -1, INT32_MAX, INT32_MIN};
    span.set_type(static_cast<v1::SpanQuery::Type>(depth == 0 || one_in(3) ? 0 : pick(10)));
    span.set_field(one_in(4) ? field() : "body");
    span.set_slop(any(kDistances));
    span.set_in_order(one_in(2));
    span.set_end(any(kDistances));
    span.set_pre(any(kDistances));
    span.set_post(any(kDistances));
    span.set_gap(any(kDistances));
    if (span.type() == v1::SpanQuery::TERM) {
      span.add_clauses()->mutable_term()->set_field(one_in(6) ? field() : "body");
      *span.mutable_clauses(0)->mutable_term()->mutable_value() = value();
      return;
    }
    bool other = span.type() == v1::SpanQuery::MULTI || one_in(12);
    for (unsigned n = one_in(8) ? pick(4) : 2; n > 0; --n) {
      if (other)
        *span.add_clauses() = query(0);
      else
        this->span(*span.add_clauses()->mutable_span(), depth - 1);
    }
  }

  v1::MoreLikeThisQuery more_like_this() {
    v1::MoreLikeThisQuery query;
    static const char* const kDocuments[] = {"{\"body\":\"the quick fox w3\",\"tag\":\"t1\"}", "{\"number\":\"x\"}",
                                             "[]", "{"};
    if (!one_in(4)) query.add_fields(one_in(2) ? "body" : one_in(4) ? "*" : field());
    query.set_ignore_unsupported_fields(one_in(2));
    if (one_in(2)) query.add_like_texts(text());
    if (one_in(4)) query.add_unlike_texts(text());
    if (one_in(2)) {
      query.add_like_documents()->set_source(one_in(6) ? any(kDocuments) : kDocuments[0]);
      query.mutable_like_documents(0)->set_is_indexed(one_in(2));
    }
    query.set_max_query_terms(pick(5));
    query.set_max_doc_freq(UINT32_MAX);
    query.set_minimum_should_match(one_in(2) ? "30%" : "1");
    query.set_boost_terms(static_cast<float>(pick(3)));
    return query;
  }

  v1::GeoShapeQuery geo_shape() {
    v1::GeoShapeQuery query;
    query.set_field(one_in(8) ? field() : "area");
    query.set_relation(static_cast<v1::GeoShapeQuery::Relation>(pick(4)));
    *query.mutable_shape() = geometry(2);
    return query;
  }

  // Some have too few coordinates, or coordinates out of range.
  v1::Geometry geometry(unsigned depth) {
    static constexpr double kDegrees[] = {-200, -180, -170, -90, -1, 0, 0.5, 1, 2, 5, 9, 45, 90, 175, 180, 190, 1e9};
    v1::Geometry shape;
    shape.set_type(static_cast<v1::Geometry::Type>(pick(9)));
    shape.set_radius_meters(pick(1'000'000));
    for (unsigned n = one_in(3) ? 2 : pick(9); n > 0; --n) shape.add_coordinates(any(kDegrees));
    if (shape.coordinates_size() > 1 && one_in(2)) {
      shape.add_coordinates(shape.coordinates(0));
      shape.add_coordinates(shape.coordinates(1));
    }
    for (unsigned n = depth > 0 ? pick(3) : 0; n > 0; --n) *shape.add_geometries() = geometry(depth - 1);
    return shape;
  }

  void compound(v1::Query& query, unsigned depth) {
    switch (pick(9)) {
      case 8: join(query, this->query(depth)); break;
      case 0: *query.mutable_constant_score()->mutable_filter() = this->query(depth); break;
      case 1:
        for (unsigned n = pick(3); n > 0; --n) *query.mutable_dis_max()->add_queries() = this->query(depth);
        query.mutable_dis_max()->set_tie_breaker(0.3f);
        break;
      case 2:
        *query.mutable_boosting()->mutable_positive() = this->query(depth);
        *query.mutable_boosting()->mutable_negative() = this->query(depth);
        query.mutable_boosting()->set_negative_boost(0.5f);
        break;
      case 3: {
        auto& scored = *query.mutable_function_score();
        if (!one_in(3)) *scored.mutable_query() = this->query(depth);
        scored.set_score_mode(static_cast<v1::FunctionScoreQuery::ScoreMode>(pick(6)));
        scored.set_boost_mode(static_cast<v1::FunctionScoreQuery::BoostMode>(pick(6)));
        if (one_in(4)) scored.set_min_score(1);
        for (unsigned n = pick(3); n > 0; --n) function(*scored.add_functions(), depth);
        break;
      }
      case 4: *query.mutable_expr()->mutable_expression() = expression(3); break;
      default: {
        auto& clauses = *query.mutable_bool_();
        for (unsigned n = pick(3); n > 0; --n) *clauses.add_must() = this->query(depth);
        for (unsigned n = pick(3); n > 0; --n) *clauses.add_should() = this->query(depth);
        for (unsigned n = pick(2); n > 0; --n) *clauses.add_filter() = this->query(depth);
        for (unsigned n = pick(2); n > 0; --n) *clauses.add_must_not() = this->query(depth);
        if (one_in(4)) clauses.set_minimum_should_match("1");
      }
    }
  }

  void join(v1::Query& query, const v1::Query& inner) {
    const char* kind = one_in(2) ? "question" : "answer";
    if (one_in(3)) {
      query.mutable_parent_id()->set_type(kind);
      query.mutable_parent_id()->set_id(std::to_string(pick(300)));
      query.mutable_parent_id()->set_ignore_unmapped(one_in(2));
    } else if (one_in(2)) {
      query.mutable_has_parent()->set_parent_type(kind);
      *query.mutable_has_parent()->mutable_query() = inner;
      query.mutable_has_parent()->set_score(one_in(2));
    } else {
      query.mutable_has_child()->set_type(kind);
      *query.mutable_has_child()->mutable_query() = inner;
      query.mutable_has_child()->set_score_mode(static_cast<v1::NestedQuery::ScoreMode>(pick(5)));
      query.mutable_has_child()->set_min_children(pick(4));
      if (one_in(2)) query.mutable_has_child()->set_max_children(pick(4));
    }
  }

  void function(v1::ScoreFunction& function, unsigned depth) {
    if (one_in(3)) *function.mutable_filter() = query(depth);
    if (one_in(3)) function.set_weight(2);
    switch (pick(3)) {
      case 0: {
        auto& factor = *function.mutable_field_value_factor();
        factor.set_field(field());
        factor.set_factor(1.5f);
        factor.set_modifier(static_cast<v1::FieldValueFactor::Modifier>(pick(10)));
        if (!one_in(3)) factor.set_missing(1);
        break;
      }
      case 1: {
        auto& decay = *function.mutable_decay();
        decay.set_shape(static_cast<v1::Decay::Shape>(pick(3)));
        decay.set_field(field());
        if (!one_in(4)) *decay.mutable_origin() = value();
        if (one_in(2))
          decay.mutable_scale()->set_string_value("10d");
        else
          *decay.mutable_scale() = value();
        decay.set_decay(0.5);
        decay.set_multi_value_mode(static_cast<v1::Decay::Mode>(pick(4)));
        break;
      }
      default:
        if (one_in(2)) function.mutable_random_score()->set_seed(pick(9));
        if (one_in(2)) function.mutable_random_score()->set_field(field());
        function.mutable_random_score();
    }
  }

  v1::Expression expression(unsigned depth) {
    v1::Expression drawn;
    if (depth == 0 || one_in(4)) {
      if (one_in(6))
        drawn.set_string_constant(text());
      else if (one_in(2))
        drawn.set_constant(pick(5));
      else
        drawn.set_field(field());
      return drawn;
    }
    drawn.set_op(static_cast<v1::Expression::Op>(1 + pick(30)));
    bool three = drawn.op() == v1::Expression::TERNARY;
    bool one = (drawn.op() >= v1::Expression::ABS && drawn.op() <= v1::Expression::SQRT) ||
               drawn.op() >= v1::Expression::FLOOR || drawn.op() == v1::Expression::NOT;
    for (int n = three ? 3 : one ? 1 : 2; n > 0; --n) *drawn.add_operands() = expression(depth - 1);
    return drawn;
  }

  void add_sort(v1::ShardSearchRequest& request) {
    bool after = one_in(2);
    for (unsigned n = 1 + pick(2); n > 0; --n) {
      auto& sort = *request.add_sort();
      switch (pick(8)) {
        case 0: sort.set_score(true); break;
        case 1: sort.set_doc(true); break;
        case 2: sort.set_shard_doc(true); break;
        default: sort.set_field(field());
      }
      sort.set_descending(one_in(2));
      if (one_in(4)) sort.set_missing_first(true);
      if (one_in(4)) *sort.mutable_missing_value() = value();
      if (one_in(4)) sort.set_mode(static_cast<v1::SortField::Mode>(pick(6)));
      static const char* const kTypes[] = {"long",   "keyword", "date",   "ip",        "text",
                                           "object", "boolean", "double", "date_nanos"};
      if (!one_in(4)) sort.set_unmapped_type(any(kTypes));
      static const char* const kNumericTypes[] = {"long", "double", "date", "date_nanos"};
      if (one_in(4)) sort.set_numeric_type(any(kNumericTypes));
      if (!after) continue;
      auto& value = *request.add_search_after();
      switch (pick(6)) {
        case 0: value.set_null_value(true); break;
        case 1: value.set_long_value(one_in(2) ? INT64_MIN : pick(100)); break;
        case 2: value.set_double_value(one_in(2) ? 1e308 : 1.5); break;
        case 3: value.set_unsigned_long_value(UINT64_MAX); break;
        case 4: value.set_score(1); break;
        default: value.set_string_value(text());
      }
    }
  }

  void source(v1::ValueSource& source) {
    source.set_field(field());
    if (one_in(2)) *source.mutable_missing() = value();
  }

  void key_source(v1::KeySource& key) {
    switch (pick(6)) {
      case 0:
        source(*key.mutable_histogram()->mutable_source());
        key.mutable_histogram()->set_interval(one_in(2) ? 10 : 1e-300);
        break;
      case 1:
        source(*key.mutable_date_histogram()->mutable_source());
        key.mutable_date_histogram()->set_calendar_unit(static_cast<v1::CalendarUnit>(1 + pick(8)));
        if (one_in(2)) break;
        key.mutable_date_histogram()->mutable_time_zone()->add_transition_millis(1'600'500'000'000);
        key.mutable_date_histogram()->mutable_time_zone()->add_offset_seconds(3600);
        key.mutable_date_histogram()->mutable_time_zone()->add_offset_seconds(7200);
        break;
      case 2:
        key.mutable_terms()->set_field("place");
        key.mutable_grid()->set_tiles(!one_in(9));
        key.mutable_grid()->set_precision(pick(31));
        break;
      default: source(*key.mutable_terms());
    }
    key.set_descending(one_in(2));
    key.set_missing_bucket(one_in(2));
    key.set_missing_last(one_in(2));
  }

  // The bucket aggregations whose keys are combinations or depend on the data.
  void combined_buckets(v1::Aggregation& a) {
    switch (pick(5)) {
      case 0: {
        auto& composite = *a.mutable_composite();
        composite.set_size(pick(20));
        for (unsigned n = 1 + pick(3); n > 0; --n) {
          key_source(*composite.add_sources());
          if (composite.after_size() > 0 || one_in(3)) *composite.add_after() = one_in(4) ? v1::Value() : value();
        }
        break;
      }
      case 1: {
        auto& terms = *a.mutable_terms();
        for (unsigned n = 1 + pick(3); n > 0; --n) key_source(*terms.add_key_sources());
        terms.set_shard_size(pick(20));
        terms.add_order()->set_path(one_in(2) ? "_count" : "_key");
        break;
      }
      case 2: {
        auto& terms = *a.mutable_terms();
        terms.set_shard_size(100);
        terms.mutable_adjacency_matrix()->set_only_intersections(one_in(2));
        for (unsigned n = pick(4); n > 0; --n) {
          terms.mutable_adjacency_matrix()->add_keys("k");
          *terms.mutable_adjacency_matrix()->add_filters() = query(1);
        }
        break;
      }
      case 3: {
        auto& histogram = *a.mutable_auto_histogram();
        source(*histogram.mutable_source());
        histogram.set_date(one_in(2));
        histogram.set_buckets(pick(20));
        histogram.set_shard_size(pick(20));
        histogram.set_minimum_unit(static_cast<v1::CalendarUnit>(pick(9)));
        break;
      }
      default: {
        auto& sampler = *a.mutable_sampler();
        source(*sampler.mutable_source());
        sampler.set_shard_size(pick(20));
        sampler.set_max_docs_per_value(pick(3));
      }
    }
  }

  v1::Aggregation aggregation(unsigned depth) {
    v1::Aggregation a;
    a.set_name("m");
    bool buckets = depth > 0 && !one_in(3);
    if (buckets && one_in(3)) {
      combined_buckets(a);
      for (unsigned n = pick(3); n > 0; --n) *a.add_sub_aggregations() = aggregation(depth - 1);
      return a;
    }
    switch (buckets ? pick(6) : 6 + pick(12)) {
      case 0: {
        auto& terms = *a.mutable_terms();
        source(*terms.mutable_source());
        terms.set_size(1 + pick(20));
        terms.set_shard_size(terms.size());
        terms.set_min_doc_count(pick(3));
        terms.set_shard_min_doc_count(pick(2));
        static const char* const kOrders[] = {"_count", "_key", "m", "m.avg"};
        terms.add_order()->set_path(one_in(8) ? any(kOrders) : one_in(2) ? "_count" : "_key");
        terms.mutable_order(0)->set_ascending(one_in(2));
        if (one_in(5)) terms.set_include_regexp(pattern());
        if (one_in(8)) *terms.add_exclude_values() = value();
        if (one_in(8)) terms.set_num_partitions(1 + pick(3));
        if (one_in(8)) terms.set_max_doc_count(1 + pick(5));
        terms.set_significant_text(one_in(8));
        terms.set_filter_duplicate_text(terms.significant_text() && one_in(2));
        if (!one_in(6)) break;
        terms.mutable_source()->set_field("place");
        terms.mutable_grid()->set_tiles(one_in(2));
        terms.mutable_grid()->set_precision(pick(32));
        break;
      }
      case 1: {
        auto& bars = *a.mutable_histogram();
        source(*bars.mutable_source());
        static constexpr double kIntervals[] = {1, 10, 0.1, 1e18, 1e300, 1e-300};
        bars.set_interval(any(kIntervals));
        if (one_in(4)) bars.set_offset(0.5);
        if (one_in(5)) bars.set_hard_min(-10);
        if (one_in(5)) bars.set_hard_max(1e10);
        break;
      }
      case 2: {
        auto& dates = *a.mutable_date_histogram();
        source(*dates.mutable_source());
        if (one_in(2))
          dates.set_calendar_unit(static_cast<v1::CalendarUnit>(1 + pick(8)));
        else
          dates.set_fixed_millis(one_in(2) ? 86'400'000 : 1);
        if (one_in(4)) dates.set_offset_millis(3'600'000);
        if (one_in(4)) {
          dates.mutable_time_zone()->add_transition_millis(1'600'500'000'000);
          dates.mutable_time_zone()->add_offset_seconds(3600);
          dates.mutable_time_zone()->add_offset_seconds(7200);
        }
        if (one_in(5)) dates.set_hard_min_millis(one_in(2) ? INT64_MIN : 0);
        if (one_in(5)) dates.set_hard_max_millis(INT64_MAX);
        break;
      }
      case 3: {
        auto& ranges = *a.mutable_range();
        source(*ranges.mutable_source());
        ranges.set_date(one_in(3));
        ranges.set_ip(one_in(8));
        for (unsigned n = pick(4); n > 0; --n) {
          auto& range = *ranges.add_ranges();
          if (one_in(2)) range.set_from(one_in(3) ? -1e308 : pick(50));
          if (one_in(2)) range.set_to(one_in(3) ? 1e308 : pick(100));
          if (ranges.date() && one_in(2)) range.set_from_date("now-100d/d");
        }
        break;
      }
      case 4:
        for (unsigned n = pick(4); n > 0; --n) *a.mutable_filters()->add_filters() = query(1);
        a.mutable_filters()->set_other_bucket(one_in(2));
        break;
      case 5:
        a.mutable_join()->set_type(one_in(4) ? "question" : "answer");
        a.mutable_join()->set_parent(one_in(2));
        break;
      case 6: source(*a.mutable_avg()); break;
      case 7: source(*a.mutable_stats()); break;
      case 8: source(*a.mutable_value_count()); break;
      case 9:
        source(*a.mutable_extended_stats()->mutable_source());
        a.mutable_extended_stats()->set_sigma(2);
        break;
      case 10:
        if (one_in(2))
          a.mutable_geo_centroid()->set_field("place");
        else
          a.mutable_geo_bounds()->mutable_source()->set_field("place");
        break;
      case 11:
        source(*a.mutable_percentiles()->mutable_source());
        a.mutable_percentiles()->set_compression(one_in(4) ? pick(5) : 100);
        break;
      case 12: {
        auto& distribution = one_in(3)   ? *a.mutable_percentile_ranks()
                             : one_in(2) ? *a.mutable_median_absolute_deviation()
                                         : *a.mutable_percentiles();
        source(*distribution.mutable_source());
        distribution.set_compression(100);
        if (!a.has_median_absolute_deviation() && one_in(2)) distribution.set_hdr_digits(pick(6));
        break;
      }
      case 13:
        source(*a.mutable_weighted_avg()->mutable_value());
        source(*a.mutable_weighted_avg()->mutable_weight());
        break;
      case 14: source(*a.mutable_string_stats()->mutable_source()); break;
      case 15:
        for (unsigned n = 1 + pick(3); n > 0; --n) source(*a.mutable_matrix_stats()->add_sources());
        a.mutable_matrix_stats()->set_mode(one_in(2) ? "median" : "avg");
        break;
      case 16: a.set_top_hits(top_hits().SerializeAsString()); break;
      default:
        source(*a.mutable_cardinality()->mutable_source());
        a.mutable_cardinality()->set_precision_threshold(one_in(2) ? 3000 : pick(100));
    }
    for (unsigned n = buckets ? pick(3) : 0; n > 0; --n) *a.add_sub_aggregations() = aggregation(depth - 1);
    return a;
  }

  std::mt19937 random_;
};

}  // namespace diagon::fuzz
