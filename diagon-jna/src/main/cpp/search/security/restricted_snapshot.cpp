#include "search/security/restricted_snapshot.h"

#include <algorithm>
#include <deque>

#include "base/event_loop.h"
#include "mapping/schema.h"
#include "query/compiler.h"
#include "search/security/restricted_segment.h"
#include "segment/segment.h"
#include "shard/shard.h"

namespace diagon {
namespace {

// A view takes two bits per document. To build it again costs about as much as a search with its query.
constexpr size_t kCachedViews = 64;

// The documents of a shard, or the nested documents at one path.
class RestrictedSnapshot final : public Snapshot {
 public:
  // A visible document also matches `filter`, unless that is null.
  RestrictedSnapshot(const Snapshot& all, const v1::ReadRestriction& restriction, const Weight* filter)
      : all_(all), root_(*this) {
    if (restriction.has_fields()) {
      const Schema& whole = all.schema();
      rules_ = std::make_unique<FieldRules>(restriction.fields());
      schema_ = std::make_unique<Schema>(rules_->restrict_mapping(whole.mapping()), whole.shared_analyzers());
    }
    MemoryBudget memory;
    const Deadline never;  // a must_not clause that stops early would show too much
    QueryContext context{all, restriction.now_millis(), nullptr, 0, &memory, &never};
    context.is_dls_rule = true;
    auto weight = restriction.has_documents() ? compile(restriction.documents(), context, false) : nullptr;
    for (size_t i = 0; i < all.segment_count(); ++i) {
      BitSet visible = weight ? matching_docs(*weight, all.segment(i), i) : BitSet(all.segment(i).max_doc(), true);
      auto keep = [&](const BitSet& docs) {
        for (size_t w = 0; w < visible.word_count(); ++w) visible.words()[w] &= docs.words()[w];
      };
      // Some queries skip deleted documents, so a must_not around them would show the old versions of hidden ones.
      if (const BitSet* live = all.segment(i).live_docs(); weight && live != nullptr) keep(*live);
      if (filter != nullptr) keep(matching_docs(*filter, all.segment(i), i));
      add_segment(std::move(visible));
    }
    for (const auto& [path, definition] : schema().nested()) {  // outer paths come first
      const RestrictedSnapshot& outer = definition.outer == nullptr ? *this : *nested_.at(definition.outer->path);
      nested_[path] = std::make_unique<RestrictedSnapshot>(*all.nested(path), outer);
    }
  }

  // A nested document is visible if its parent is.
  RestrictedSnapshot(const Snapshot& all, const RestrictedSnapshot& outer) : all_(all), root_(outer.root_) {
    for (size_t i = 0; i < all.segment_count(); ++i) {
      const auto parents = all.segment(i).parents();
      BitSet visible(all.segment(i).max_doc());
      for (uint32_t doc = 0; doc < visible.size(); ++doc) {
        if (outer.segments_[i].visible().get(parents[doc])) visible.set(doc);
      }
      add_segment(std::move(visible));
    }
  }

  uint64_t generation() const override { return all_.generation(); }
  size_t segment_count() const override { return segments_.size(); }
  const SegmentReader& segment(size_t i) const override { return segments_[i]; }
  uint32_t base_of(size_t i) const override { return all_.base_of(i); }
  const Schema& schema() const override { return root_.schema_ ? *root_.schema_ : all_.schema(); }
  const ShardName& name() const override { return all_.name(); }

  const GlobalOrdinals& ordinals(std::string_view field) const override {
    if (!root_.rules_ || (schema().find(field) != nullptr && !root_.rules_->is_masked(field)))
      return all_.ordinals(field);
    return ordinals_.get(field, [this](std::string_view name) {
      std::vector<const Column*> columns;
      for (const auto& segment : segments_) columns.push_back(segment.column(name));
      return columns;
    });
  }

  const Snapshot* nested(std::string_view path) const override {
    if (path.empty()) return &root_;
    auto found = root_.nested_.find(path);
    return found == root_.nested_.end() ? nullptr : found->second.get();
  }

 private:
  void add_segment(BitSet visible) {
    segments_.emplace_back(all_.segment(segments_.size()), std::move(visible), schema(), root_.rules_.get());
  }

  const Snapshot& all_;
  const RestrictedSnapshot& root_;
  // Only the root has these three. The first two are null if all fields are visible.
  std::unique_ptr<const FieldRules> rules_;
  std::unique_ptr<const Schema> schema_;
  std::map<std::string, std::unique_ptr<const RestrictedSnapshot>, std::less<>> nested_;
  std::deque<RestrictedSegment> segments_;
  GlobalOrdinalsCache ordinals_;
};

// A shard under the name that another cluster has for its index. It hides nothing, so scores stay the same.
class RenamedSnapshot final : public Snapshot {
 public:
  RenamedSnapshot(std::shared_ptr<const Snapshot> inner, ShardName name, const RenamedSnapshot* root = nullptr)
      : inner_(std::move(inner)), name_(std::move(name)), root_(root == nullptr ? *this : *root) {
    if (root != nullptr) return;
    for (const auto& [path, definition] : schema().nested()) {
      nested_[path] =
          std::make_unique<RenamedSnapshot>(std::shared_ptr<const Snapshot>(inner_, inner_->nested(path)), name_, this);
    }
  }

  uint64_t generation() const override { return inner_->generation(); }
  size_t segment_count() const override { return inner_->segment_count(); }
  const SegmentReader& segment(size_t i) const override { return inner_->segment(i); }
  uint32_t base_of(size_t i) const override { return inner_->base_of(i); }
  const Schema& schema() const override { return inner_->schema(); }
  const ShardName& name() const override { return name_; }
  const GlobalOrdinals& ordinals(std::string_view field) const override { return inner_->ordinals(field); }

  const Snapshot* nested(std::string_view path) const override {
    if (path.empty()) return &root_;
    auto found = root_.nested_.find(path);
    return found == root_.nested_.end() ? nullptr : found->second.get();
  }

 private:
  const std::shared_ptr<const Snapshot> inner_;
  const ShardName name_;
  const RenamedSnapshot& root_;
  std::map<std::string, std::unique_ptr<const RenamedSnapshot>, std::less<>> nested_;  // only of the root
};

std::optional<StoredDocument> find_document(const Snapshot& view, const v1::GetRequest::Document& wanted) {
  for (size_t i = 0; i < view.segment_count(); ++i) {
    const SegmentReader& segment = view.segment(i);
    auto doc = segment.find_id(wanted.id());
    if (doc && segment.is_live(*doc)) return segment.document_for_get(*doc, wanted.source());
  }
  return std::nullopt;
}

std::shared_ptr<const Snapshot> build_view(const Snapshot& shard, const std::string& restriction,
                                           const Weight* filter) {
  EventLoop::leave();
  v1::ReadRestriction parsed;
  if (!parsed.ParseFromString(restriction)) throw Error(ErrorCode::kIllegalArgument, "read restriction is malformed");
  auto view = restrict_snapshot(shard, "");
  if (parsed.has_documents() || parsed.has_fields() || filter != nullptr)
    view = std::make_shared<const RestrictedSnapshot>(shard, parsed, filter);
  if (parsed.cluster().empty()) return view;
  return std::make_shared<const RenamedSnapshot>(
      view, ShardName{parsed.cluster() + ':' + shard.name().index, shard.name().number});
}

template <typename Build>
std::shared_ptr<const Snapshot> cached_view(const Snapshot& shard, const std::string& key, Build&& build) {
  auto& [mutex, views] = dynamic_cast<const ShardSnapshot&>(shard).views();
  std::unique_lock lock(mutex);
  auto found = std::find_if(views.begin(), views.end(), [&](const auto& view) { return view.first == key; });
  if (found != views.end()) {
    views.splice(views.begin(), views, found);
    return found->second;
  }
  lock.unlock();  // other users do not wait, but two requests may build the same view
  struct Kept {
    std::shared_ptr<const Snapshot> view;
    TrackedMemory held{MemoryCategory::kOrdinals};
  };
  const auto kept = std::make_shared<Kept>();
  kept->held.set(key.size());
  kept->view = build();
  const std::shared_ptr<const Snapshot> view(kept, kept->view.get());
  lock.lock();
  views.emplace_front(key, view);
  if (views.size() > kCachedViews) views.pop_back();
  return view;
}

}  // namespace

std::shared_ptr<const Snapshot> restrict_snapshot(const Snapshot& shard, const std::string& restriction) {
  if (restriction.empty()) return {std::shared_ptr<const Snapshot>(), &shard};  // not owned
  return cached_view(shard, restriction, [&] { return build_view(shard, restriction, nullptr); });
}

std::shared_ptr<const Snapshot> restrict_to_aliases(const Snapshot& shard, const v1::ShardSearchRequest& request) {
  auto build = [&] {
    const auto permitted = restrict_snapshot(shard, request.restriction());
    MemoryBudget memory(request.memory_limit_bytes());
    const Deadline never;  // as for the query of the restriction
    const QueryContext context{*permitted, request.now_millis(), nullptr, 0, &memory, &never};
    return build_view(shard, request.restriction(), compile(request.alias_filter(), context, false).get());
  };
  const std::string filter = request.alias_filter().SerializeAsString();
  if (filter.find("now") != std::string::npos) return build();
  return cached_view(shard, request.restriction() + '\0' + filter, build);  // no field of a message has the tag 0
}

v1::GetResponse get_restricted(Shard& shard, const v1::GetRequest& request) {
  EventLoop::leave();  // the rules apply to documents of any size
  const auto snapshot = shard.snapshot();
  const auto view = restrict_snapshot(*snapshot, request.restriction());
  return answer_gets(request, [&](const auto& wanted, auto& answer) {
    if (auto found = find_document(*view, wanted)) answer_get(wanted, *found, answer);
  });
}

}  // namespace diagon
