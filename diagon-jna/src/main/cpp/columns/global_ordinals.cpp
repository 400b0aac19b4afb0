#include "columns/global_ordinals.h"

#include <algorithm>

namespace diagon {

GlobalOrdinals::Map::Map(uint64_t column_id, std::vector<uint32_t> global) : column(column_id) {
  // Ordinals ascend, so if the last one is unchanged, all are.
  if (!global.empty() && global.back() + size_t{1} != global.size()) ordinals = std::move(global);
  held.set(ordinals.size() * sizeof(uint32_t));
}

GlobalOrdinals::GlobalOrdinals(const std::vector<const Column*>& all, const GlobalOrdinals* earlier)
    : maps_(all.size()) {
  std::vector<const Column*> columns = all;
  std::ranges::replace_if(
      columns, [](const Column* column) { return column != nullptr && column->kind != Column::Kind::kOrdinal; },
      nullptr);
  uint64_t present = 0, all_terms = 0, kept_terms = 0;
  for (size_t i = 0; i < columns.size(); ++i) {
    if (columns[i] == nullptr) continue;
    ++present;
    terms_ = columns[i]->terms;
    all_terms += terms_.size();
    if (earlier == nullptr) continue;
    auto known =
        std::ranges::find_if(earlier->maps_, [&](const auto& map) { return map && map->column == columns[i]->id; });
    if (known == earlier->maps_.end()) continue;
    maps_[i] = *known;
    kept_terms += terms_.size();
  }
  // The earlier terms pay only if they are fewer than those that need not be read. Then at most half of them are stale.
  if (present <= 1 || earlier == nullptr || earlier->size() > std::min(2 * kept_terms, all_terms)) {
    earlier = nullptr;
    std::ranges::fill(maps_, nullptr);
  }
  if (present > 1) merge(columns, earlier);
}

void GlobalOrdinals::merge(const std::vector<const Column*>& columns, const GlobalOrdinals* earlier) {
  std::vector<const TermDictionary*> inputs;
  for (size_t i = 0; i < columns.size(); ++i)
    inputs.push_back(columns[i] == nullptr || maps_[i] != nullptr ? nullptr : &columns[i]->terms);
  inputs.push_back(earlier == nullptr ? nullptr : &earlier->terms_);
  std::vector<std::vector<uint32_t>> maps;
  for (const TermDictionary* input : inputs) maps.emplace_back(input == nullptr ? 0 : input->size());
  SectionWriter out;
  TermDictionaryWriter writer(out, TermDictionaryWriter::Compression::kNever);
  for (MergedTerms terms(inputs); terms.next(); writer.add(terms.term(), 0)) {
    for (const auto& [input, ordinal] : terms.sources()) maps[input][ordinal] = writer.size();
  }
  writer.finish("");
  file_ = SectionFile::of_written(out);
  terms_ = TermDictionary(*file_, "", 0);
  held_.set(file_->bytes().size());
  for (size_t i = 0; i < columns.size(); ++i) {
    if (columns[i] == nullptr || (maps_[i] != nullptr && earlier->size() == size())) continue;
    if (maps_[i] != nullptr) {
      const uint32_t* old = of_segment(i);
      maps[i].resize(columns[i]->terms.size());
      for (uint32_t ordinal = 0; ordinal < maps[i].size(); ++ordinal)
        maps[i][ordinal] = maps.back()[old == nullptr ? ordinal : old[ordinal]];
    }
    maps_[i] = std::make_shared<const Map>(columns[i]->id, std::move(maps[i]));
  }
}

std::shared_ptr<const GlobalOrdinals> RecentOrdinals::build(std::string_view field,
                                                            const std::vector<const Column*>& columns) {
  std::unique_lock lock(mutex_);
  auto found = fields_.find(field);
  const std::shared_ptr<const GlobalOrdinals> earlier = found == fields_.end() ? nullptr : found->second.ordinals;
  lock.unlock();
  auto built = std::make_shared<const GlobalOrdinals>(columns, earlier.get());
  lock.lock();
  if (!fields_.contains(field)) names_.add(field.size());
  fields_.insert_or_assign(std::string(field), Entry{built->owns_terms() ? built : nullptr, 0});
  return built;
}

constexpr uint32_t kMaxOrdinalsAge = 300;  // five minutes of refreshes at the default interval

void RecentOrdinals::count_snapshot() {
  std::lock_guard lock(mutex_);
  for (auto& [field, entry] : fields_) ++entry.age;
  std::erase_if(fields_, [](const auto& field) { return field.second.age > kMaxOrdinalsAge; });
  uint64_t bytes = 0;
  for (const auto& [field, entry] : fields_) bytes += field.size();
  names_.set(bytes);
}

}  // namespace diagon
