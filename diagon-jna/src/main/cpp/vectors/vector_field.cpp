#include "vectors/vector_field.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>

#include "base/error.h"
#include "base/memory.h"
#include "vectors/quantizer.h"

namespace diagon {
namespace {

// Reading this many codes of 384 dimensions takes about as long as a search in their graph: 20 µs.
constexpr size_t kMinGraphVectors = 2048;

std::string prefix_of(std::string_view field) { return "v/" + std::string(field) + "/"; }

std::vector<float> center_of(const VectorType& type, std::span<const DocumentVector> vectors) {
  std::vector<double> sums(Codes::padded(type.dimension));
  std::vector<float> values;
  for (const DocumentVector& vector : vectors) {
    normalize(type, vector.values, values);
    for (size_t i = 0; i < values.size(); ++i) sums[i] += values[i];
  }
  std::vector<float> center;
  for (double sum : sums) center.push_back(static_cast<float>(sum / static_cast<double>(vectors.size())));
  rotate(center);
  return center;
}

}  // namespace

VectorField::VectorField(const SectionFile& file, std::string_view field, uint32_t max_doc)
    : name_(field), max_doc_(max_doc) {
  const std::string prefix = prefix_of(field);
  const auto types = file.array<VectorType>(prefix + "type");
  if (types.size() != 1 || !types[0].is_valid()) corrupt();
  type_ = types[0];
  docs_ = file.array<uint32_t>(prefix + "docs");
  count_ = is_dense() ? max_doc : static_cast<uint32_t>(docs_.size());
  values_ = file.section(prefix + "values");
  is_index_checked_ = values_.is_trusted();
  if (!is_dense() &&
      (docs_.back() >= max_doc_ || std::ranges::adjacent_find(docs_, std::greater_equal{}) != docs_.end()))
    corrupt();
  if (count_ == 0 || values_.size() != uint64_t{count_} * type_.bytes()) corrupt();
  if (!type_.has_codes()) return;
  center_ = file.array<float>(prefix + "center");
  code_bytes_ = type_.is_binary() ? values_ : file.section(prefix + "codes");
  link_bytes_ = file.section(prefix + "links");
  codes_ = {code_bytes_.data(), Codes::stride_of(type_), type_.is_binary()};
  if (center_.size() != (type_.is_binary() ? 0 : Codes::padded(type_.dimension)) ||
      code_bytes_.size() != uint64_t{count_} * codes_.stride)
    corrupt();
  if (!has_graph()) return;
  if (link_bytes_.size() != uint64_t{count_} * type_.degree * sizeof(uint32_t)) corrupt();
  graph_ = {reinterpret_cast<const uint32_t*>(link_bytes_.data()), type_.degree, count_};
  entries_ = Graph::entries_of(count_);
}

void VectorField::corrupt() const { fail_corrupt("vectors are damaged [" + std::string(name_) + "]"); }

void VectorField::need_index() const {
  code_bytes_.read();
  link_bytes_.read();
  if (is_index_checked_) return;
  for (uint32_t link : std::span(graph_.links, link_bytes_.size() / sizeof(uint32_t))) {
    if (link >= count_ && link != Graph::kNoLink) corrupt();
  }
  is_index_checked_ = true;
}

std::optional<uint32_t> VectorField::ordinal(uint32_t doc) const noexcept {
  if (is_dense()) return doc;
  const auto found = std::ranges::lower_bound(docs_, doc);
  if (found == docs_.end() || *found != doc) return std::nullopt;
  return static_cast<uint32_t>(found - docs_.begin());
}

void VectorField::set_cached(bool cached) const noexcept {
  const auto page = static_cast<size_t>(::sysconf(_SC_PAGESIZE));
  for (const Section& section : {code_bytes_, link_bytes_}) {
    std::string_view bytes(section.data(), section.size());
    if (cached) {
      for (size_t at = 0; at < bytes.size(); at += page)
        static_cast<void>(*static_cast<const volatile char*>(&bytes[at]));
    } else if (bytes.size() >= 2 * page) {
      bytes.remove_prefix(-reinterpret_cast<uintptr_t>(bytes.data()) % page);
      ::madvise(const_cast<char*>(bytes.data()), bytes.size() / page * page, MADV_PAGEOUT);
    }
  }
}

void write_vectors(const std::string& field, const VectorType& type, std::span<const DocumentVector> vectors,
                   uint32_t max_doc, std::span<const InputGraph> inputs, SectionWriter& out) {
  if (vectors.empty()) return;
  const std::string prefix = prefix_of(field);
  out.add_array(prefix + "type", std::vector{type});
  if (vectors.size() < max_doc) {
    std::vector<uint32_t> docs;
    for (const DocumentVector& vector : vectors) docs.push_back(vector.doc);
    out.add_array(prefix + "docs", docs);
  }
  out.begin(prefix + "values");
  for (const DocumentVector& vector : vectors) out.append({vector.values, type.bytes()});
  out.end();
  if (!type.has_codes()) return;

  const uint32_t stride = Codes::stride_of(type);
  TrackedMemory held(MemoryCategory::kMerges);
  held.set(vectors.size() * (sizeof(DocumentVector) + stride + (type.degree + 1) * sizeof(uint32_t)));
  std::string codes(vectors.size() * stride, '\0');
  if (type.is_binary()) {
    for (size_t i = 0; i < vectors.size(); ++i) std::copy_n(vectors[i].values, stride, &codes[i * stride]);
  } else {
    const std::vector<float> center = center_of(type, vectors);
    std::vector<float> values;
    for (size_t i = 0; i < vectors.size(); ++i) {
      normalize(type, vectors[i].values, values);
      rotate(values);
      make_code(type, values, center, &codes[i * stride]);
    }
    out.add_array(prefix + "center", center);
    out.add(prefix + "codes", codes);
  }
  if (vectors.size() < kMinGraphVectors) return;
  out.add_array(prefix + "links",
                build_graph({codes.data(), stride, type.is_binary()}, static_cast<uint32_t>(vectors.size()), type,
                            inputs, [&out] { out.check_stopped(); }));
}

}  // namespace diagon
