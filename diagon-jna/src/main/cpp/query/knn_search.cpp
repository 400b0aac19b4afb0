#include "query/knn_search.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <deque>
#include <limits>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "vectors/quantizer.h"

namespace diagon {
namespace {

constexpr float kInfinity = std::numeric_limits<float>::infinity();
// A graph search takes as long for each candidate that it keeps as a scan does for this many codes.
constexpr double kCodesPerCandidate = 50;

struct SegmentSearch {
  SegmentSearch(const QueryContext& context, uint32_t index, const VectorField& field, KnnFilter filter)
      : number(index),
        vectors(field),
        accepted(context, index, field, filter),
        parents(context.snapshot.segment(index).parents()) {}

  // The nested documents of a parent are one group. Other documents are a group each.
  uint32_t group(uint32_t ordinal) const { return parents.empty() ? ordinal : parents[vectors.doc(ordinal)]; }

  uint32_t number;
  const VectorField& vectors;
  AcceptedVectors accepted;
  std::span<const uint32_t> parents;
  CodeQuery query;
  uint32_t width = 0;           // of the last graph search; 0: the segment is scanned
  std::vector<Neighbor> found;  // by that search, nearest first
};

// A search has two steps. The first estimates distances from codes: by a graph search, or by a scan of all accepted
// codes where that is faster. The second scores the candidates exactly, until the errors of the estimates leave no
// other one a chance. So a scan misses nothing. The result does not depend on the order of the segments.
class NearestSearch {
 public:
  NearestSearch(const QueryContext& context, const FieldDef& field, VectorScorer& scorer, const KnnOptions& options)
      : context_(context), type_(*field.vector), scorer_(scorer), options_(options) {
    if (options.k == 0) limit_ = code_distance_at(type_.space, options.min_score);
    std::vector<float> rotated;
    if (type_.has_codes() && !type_.is_binary()) {
      normalize(type_, scorer.query().data(), rotated);
      rotate(rotated);
    }
    for (uint32_t i = 0; i < context.snapshot.segment_count(); ++i) {
      const VectorField* vectors = vectors_of(context.snapshot.segment(i), field);
      if (vectors == nullptr || context.deadline->expired()) continue;
      vectors->need_index();
      reserve(vectors->count() / 4);  // for the filter and the visited nodes
      SegmentSearch& segment = segments_.emplace_back(context, i, *vectors, options.filter);
      if (segment.accepted.estimated_count() == 0)
        segments_.pop_back();
      else if (type_.is_binary())
        segment.query.values.assign(scorer.query().begin(), scorer.query().end());
      else if (type_.has_codes())
        segment.query = make_query(type_, rotated, vectors->center());
    }
  }
  ~NearestSearch() { context_.memory->release(reserved_); }

  KnnMatches run() {
    candidates_.reserve(4 * CodeQuery::kMaxBatch);
    search_graphs();
    for (SegmentSearch& segment : segments_) {
      if (segment.width == 0) continue;
      std::vector<uint32_t> ordinals(segment.found.size());
      std::ranges::transform(segment.found, ordinals.begin(), &Neighbor::ordinal);
      std::ranges::sort(ordinals);
      offer(segment, ordinals);
    }
    // Scans come last. The results of the graphs have lowered limit_ by then, so a scan keeps fewer candidates.
    for (const SegmentSearch& segment : segments_) {
      if (segment.width == 0) scan(segment);
    }
    return matches_of(rescore());
  }

 private:
  using Group = std::pair<uint32_t, uint32_t>;  // the number of the segment, and the group in it

  struct Candidate {
    Neighbor least;  // the least distance that the vector can have
    const SegmentSearch* segment;
    float score = 0;

    uint32_t ordinal() const { return least.ordinal(); }
    Group group() const { return {segment->number, segment->group(ordinal())}; }
  };

  void reserve(uint64_t bytes) {
    context_.memory->reserve(bytes, "knn");
    reserved_ += bytes;
  }

  // Each graph gives its share of the candidates, and three standard deviations more. A graph whose candidates are all
  // among the best ones may have more of them, so it is searched again.
  void search_graphs() {
    double total = 0;
    for (const SegmentSearch& segment : segments_) total += segment.accepted.estimated_count();
    std::vector<Neighbor> all;
    for (SegmentSearch& segment : segments_) {
      const double share = segment.accepted.estimated_count() / total, mean = options_.ef_search * share;
      const double width = std::max(mean + 3 * std::sqrt(mean * (1 - share)), 10.0);
      search_graph(segment, std::min(options_.ef_search, static_cast<uint32_t>(std::lround(width))));
      all.insert(all.end(), segment.found.begin(), segment.found.end());
    }
    const size_t best = std::max(options_.k, options_.ef_search / 2);
    if (all.size() > best) std::ranges::nth_element(all, all.begin() + static_cast<ptrdiff_t>(best));
    for (SegmentSearch& segment : segments_) {
      if (segment.width > 0 && segment.width < options_.ef_search &&
          (all.size() <= best || segment.found.back() <= all[best]))
        search_graph(segment, options_.ef_search);
      while (segment.width > 0 && needs_more(segment)) search_graph(segment, segment.width * 4);
    }
  }

  // Leaves the segment to a scan if that is faster, or if the graph has too few accepted vectors near the query.
  void search_graph(SegmentSearch& segment, uint32_t width) {
    segment.width = 0;
    segment.found.clear();
    const VectorField& vectors = segment.vectors;
    const double accepted = segment.accepted.estimated_count();
    // With a filter, the graph search passes about count / accepted nodes for each accepted one. So a stricter filter
    // makes the graph search slower and the scan faster.
    if (vectors.graph().links == nullptr || accepted <= kCodesPerCandidate * width * vectors.count() / accepted ||
        segment.accepted.are_few() || context_.deadline->expired())
      return;
    GraphSearch search(vectors.codes(), vectors.graph());
    GraphSearch::Accepts accepts;
    if (!segment.accepted.accepts_all())
      accepts = [&segment](uint32_t ordinal) { return segment.accepted.accepts(ordinal); };
    // The search gives up once it has computed more distances than a scan would.
    if (!search.run(segment.query, vectors.entries(), width, accepts, static_cast<uint64_t>(accepted)) ||
        search.found().size() < width)
      return;
    segment.width = width;
    segment.found = std::move(search.found());
    std::ranges::sort(segment.found);
  }

  // Whether the matches of a radius, or the nested documents of few parents, take more than half of the candidates.
  bool needs_more(const SegmentSearch& segment) const {
    const auto half = std::span(segment.found).first((segment.found.size() + 1) / 2);
    if (options_.k == 0) return half.back().distance() <= limit_;
    if (segment.parents.empty()) return false;
    std::set<uint32_t> groups;
    for (Neighbor neighbor : half) groups.insert(segment.group(neighbor.ordinal()));
    return groups.size() < options_.k;
  }

  void scan(const SegmentSearch& segment) {
    std::array<uint32_t, kBatch> ordinals;
    for (uint32_t from = 0; from < segment.vectors.count() && !context_.deadline->expired();)
      offer(segment, std::span(ordinals).first(segment.accepted.next_batch(from, ordinals.data())));
  }

  // Keeps the vectors that may be matches. The ordinals of a segment ascend.
  void offer(const SegmentSearch& segment, std::span<const uint32_t> all) {
    std::array<float, CodeQuery::kMaxBatch> distances, errors, least;
    std::array<uint32_t, CodeQuery::kMaxBatch> near;
    for (size_t first = 0; first < all.size(); first += near.size()) {
      const auto ordinals = all.subspan(first, std::min(near.size(), all.size() - first));
      estimate(segment, ordinals, distances.data(), errors.data());
      for (size_t i = 0; i < ordinals.size(); ++i)  // the estimates of huge values overflow
        least[i] = std::isfinite(distances[i] - errors[i]) ? distances[i] - errors[i] : -kInfinity;
      size_t count = 0;
      for (uint32_t i = 0; i < ordinals.size(); ++i) {
        near[count] = i;
        count += least[i] <= limit_;  // a branch would be mispredicted
      }
      for (uint32_t i : std::span(near).first(count)) {
        if (!(distances[i] + errors[i] < limit_ && least[i] > -kInfinity)) continue;
        const Group group{segment.number, segment.group(ordinals[i])};
        // The limit needs k distinct groups. The ordinals of a group are adjacent, so remembering the last one is
        // enough.
        if (std::exchange(last_group_, group) != group) lower_limit(distances[i] + errors[i]);
      }
      for (uint32_t i : std::span(near).first(count)) {
        if (least[i] <= limit_) keep({{least[i], ordinals[i]}, &segment});
      }
    }
  }

  void estimate(const SegmentSearch& segment, std::span<const uint32_t> ordinals, float* distances, float* errors) {
    if (type_.has_codes()) return segment.query.distances(segment.vectors.codes(), ordinals, distances, errors);
    for (size_t i = 0; i < ordinals.size(); ++i) {
      distances[i] = code_distance_at(type_.space, scorer_.score(segment.vectors.values(ordinals[i])));
      errors[i] = 0;
    }
  }

  void keep(const Candidate& candidate) {
    if (candidates_.size() % kBatch == 0) reserve(kBatch * sizeof(Candidate));
    candidates_.push_back(candidate);
  }

  // One more group has a vector that is at most this far away.
  void lower_limit(float distance) {
    if (options_.k == 0) return;
    keep_nearest(greatest_, options_.k, {distance, 0});
    if (greatest_.size() == options_.k) limit_ = std::min(limit_, greatest_.front().distance());
  }

  // Returns the best match of each group, the best first.
  std::vector<Candidate> rescore() {
    std::erase_if(candidates_, [this](const Candidate& each) { return each.least.distance() > limit_; });
    std::ranges::sort(candidates_, {}, &Candidate::least);
    // Exact distances replace the estimates. Otherwise a vector would count twice towards k.
    greatest_.clear();
    // The first read of a page is slow, and these reads overlap.
    for (size_t i = 0; i < std::min<size_t>(candidates_.size(), 32); ++i) prefetch(values_of(candidates_[i]), 1);
    size_t scored = 0;
    for (; scored < candidates_.size() && !(candidates_[scored].least.distance() > limit_); ++scored) {
      if (scored % kBatch == kBatch - 1 && context_.deadline->expired()) break;
      if (scored + 1 < candidates_.size()) prefetch(values_of(candidates_[scored + 1]), type_.bytes());
      Candidate& candidate = candidates_[scored];
      candidate.score = scorer_.score(values_of(candidate));
      // Nested candidates may share a parent, so k of them do not prove k matches.
      if (context_.nested == nullptr) lower_limit(code_distance_at(type_.space, candidate.score));
    }
    candidates_.resize(scored);
    std::ranges::sort(candidates_, {}, [](const Candidate& each) {
      return std::tuple(-each.score, each.segment->number, each.ordinal());
    });
    std::vector<Candidate> matches;
    matches.reserve(std::min<size_t>(options_.k, scored));
    std::set<Group> groups;
    for (const Candidate& candidate : candidates_) {
      if (options_.k == 0 ? candidate.score < options_.min_score : matches.size() == options_.k) break;
      if (context_.nested == nullptr || groups.insert(candidate.group()).second) matches.push_back(candidate);
    }
    return matches;
  }

  static const char* values_of(const Candidate& candidate) {
    return candidate.segment->vectors.values(candidate.ordinal());
  }

  KnnMatches matches_of(const std::vector<Candidate>& best) {
    KnnMatches matches(context_.snapshot.segment_count());
    for (const Candidate& match : best) {
      const SegmentSearch& segment = *match.segment;
      auto& out = matches[segment.number];
      if (!options_.expands_nested || segment.parents.empty()) {
        out.push_back({segment.vectors.doc(match.ordinal()), match.score});
        continue;
      }
      const uint32_t group = segment.group(match.ordinal());
      uint32_t at = match.ordinal();
      while (at > 0 && segment.group(at - 1) == group) --at;
      for (; at < segment.vectors.count() && segment.group(at) == group; ++at) {
        if (segment.accepted.accepts(at))
          out.push_back({segment.vectors.doc(at), scorer_.score(segment.vectors.values(at))});
      }
    }
    for (auto& each : matches) {
      context_.memory->reserve(each.size() * sizeof(KnnMatch), "knn");
      std::ranges::sort(each, {}, &KnnMatch::doc);
    }
    return matches;
  }

  const QueryContext& context_;
  const VectorType type_;
  VectorScorer& scorer_;
  const KnnOptions& options_;
  std::deque<SegmentSearch> segments_;
  std::vector<Candidate> candidates_;
  std::vector<Neighbor> greatest_;   // a heap of the greatest distances that the k nearest groups can have
  float limit_ = kInfinity;          // no match is farther away
  std::optional<Group> last_group_;  // that was added to greatest_
  uint64_t reserved_ = 0;
};

}  // namespace

KnnMatches search_nearest(const QueryContext& context, const FieldDef& field, VectorScorer& scorer,
                          const KnnOptions& options) {
  return NearestSearch(context, field, scorer, options).run();
}

const VectorField* vectors_of(const SegmentReader& reader, const FieldDef& field) {
  const VectorField* vectors = reader.vectors(field.name);
  if (vectors != nullptr && vectors->type() != *field.vector)
    throw Error(ErrorCode::kCorruptIndex, "a segment has other vectors than the mapping [" + field.name + "]");
  return vectors;
}

}  // namespace diagon
