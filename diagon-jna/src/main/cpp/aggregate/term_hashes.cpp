#include "aggregate/term_hashes.h"
#include "base/hash.h"

namespace diagon {

const TermHashes& TermHashes::of(const Column& column) {
  return static_cast<const TermHashes&>(
      column.index(kTermHashes, [](const Column& each) -> std::unique_ptr<const ColumnIndex> {
        return std::make_unique<TermHashes>(each.terms);
      }));
}

const uint64_t* TermHashes::by_ordinal() const {
  auto create = [this] {
    auto made = std::make_unique<Tracked<std::vector<uint64_t>>>(std::vector<uint64_t>(terms_.size()));
    for (TermIterator each(terms_); each.next();) made->value[each.ordinal()] = murmur3_64(each.term());
    made->held.set(terms_.size() * sizeof(uint64_t));
    return made;
  };
  return by_ordinal_.get(create).value.data();
}

const HyperLogLog& TermHashes::sketch(uint32_t precision) const {
  auto create = [&] {
    auto made = std::make_unique<Tracked<HyperLogLog>>(HyperLogLog(precision));
    uint64_t bytes = made->value.expect_distinct(terms_.size());
    for (TermIterator each(terms_); each.next();) bytes += made->value.add(murmur3_64(each.term()));
    made->held.set(bytes);
    return made;
  };
  return sketches_[precision].get(create).value;
}

}  // namespace diagon
