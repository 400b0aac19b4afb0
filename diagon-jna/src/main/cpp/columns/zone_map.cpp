#include "columns/zone_map.h"

#include <array>

namespace diagon {
namespace {

constexpr uint32_t kZonesPerGroup = ZoneMap::kGroupDocs / ZoneMap::kDocs;

uint32_t zones_of(uint32_t max_doc) { return (max_doc + ZoneMap::kDocs - 1) / ZoneMap::kDocs; }
uint32_t groups_of(uint32_t zones) { return (zones + kZonesPerGroup - 1) / kZonesPerGroup; }

}  // namespace

ZoneMap::ZoneMap(Section section, uint32_t max_doc, uint64_t max_code)
    : max_doc_(max_doc), zones_(zones_of(max_doc)), max_code_(max_code) {
  if (section.size() != 0) bounds_ = PackedLongs(section, 2 * uint64_t{zones_ + groups_of(zones_)}, max_code);
}

CodeBounds ZoneMap::of_docs(uint32_t first, uint32_t last) const {
  constexpr uint32_t kFewZones = 4;
  if (bounds_.size() == 0 || (first == 0 && last + 1 == max_doc_)) return {0, max_code_};
  CodeBounds all;
  if (last / kDocs - first / kDocs < kFewZones) {
    for (uint32_t each = first / kDocs; each <= last / kDocs; ++each) all.add(zone(each));
  } else if (last / kGroupDocs - first / kGroupDocs < kFewZones) {
    for (uint32_t each = first / kGroupDocs; each <= last / kGroupDocs; ++each) all.add(group(each));
  } else {
    std::array<uint64_t, kPackedBlock> least, greatest;
    for (uint64_t at = zones_ + first / kGroupDocs, end = zones_ + last / kGroupDocs + 1; at < end;
         at += kPackedBlock) {
      const size_t count = std::min<uint64_t>(kPackedBlock, end - at);
      bounds_.read(at, count, least.data());
      bounds_.read(bounds_.size() / 2 + at, count, greatest.data());
      for (size_t i = 0; i < count; ++i) all.add({least[i], greatest[i]});
    }
  }
  return all;
}

// Counts the zones that overlap a sample of them. Zones that only touch do not count: sorted values may repeat.
bool ZoneWriter::skips_well() const {
  constexpr size_t kSamples = 32, kFewZones = 16, kSmallShare = 32;
  size_t overlaps = 0;
  for (size_t i = 0; i < kSamples; ++i) {
    const CodeBounds sample = zones_[i * zones_.size() / kSamples];
    for (const CodeBounds& zone : zones_) overlaps += zone.least < sample.greatest && sample.least < zone.greatest;
  }
  return overlaps / kSamples <= std::max(kFewZones, zones_.size() / kSmallShare);
}

void ZoneWriter::finish(std::string_view name, uint32_t max_doc, uint64_t base, uint64_t max_code, SectionWriter& out) {
  const uint32_t zones = zones_of(max_doc);
  if (zones == 1 || max_code == 0) return;
  zones_.resize(zones + groups_of(zones));
  for (uint32_t zone = 0; zone < zones; ++zone) zones_[zones + zone / kZonesPerGroup].add(zones_[zone]);
  PackedLongsWriter writer;
  for (const CodeBounds& each : zones_) writer.add(each.least > each.greatest ? max_code : each.least - base);
  for (const CodeBounds& each : zones_) writer.add(each.least > each.greatest ? 0 : each.greatest - base);
  writer.finish(name, out);
}

}  // namespace diagon
