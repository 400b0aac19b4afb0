#pragma once

// Exception-safe changes of the containers of protobuf, for the engine and for the generated classes. After a refused
// allocation, a RepeatedPtrField leaks the elements that it has copied, and a Map has a table of the wrong size.

#include <google/protobuf/repeated_field.h>

#include "base/allocation_guard.h"

namespace diagon {

// Runs a change of one entry of a Map. The guard may refuse it only before its start.
template <typename Change>
auto change_map(Change&& change) {
  AllocationGuard::admit(0);
  const AllocationGuard::Pause pause;
  return change();
}

// Appends copies of all elements.
template <typename Element>
void merge_field(const google::protobuf::RepeatedPtrField<Element>& from,
                 google::protobuf::RepeatedPtrField<Element>& to) {
  to.Reserve(to.size() + from.size());
  for (const Element& element : from) *to.Add() = element;
}

template <typename Number>
void merge_field(const google::protobuf::RepeatedField<Number>& from, google::protobuf::RepeatedField<Number>& to) {
  to.MergeFrom(from);
}

// Copies all entries of a Map.
template <typename Map>
  requires requires { typename Map::mapped_type; }
void merge_field(const Map& from, Map& to) {
  for (const auto& entry : from) *change_map([&] { return &to[entry.first]; }) = entry.second;
}

template <typename MapField>
  requires requires(MapField field) { field.MutableMap(); }
void merge_field(const MapField& from, MapField& to) {
  merge_field(from.GetMap(), *to.MutableMap());
}

}  // namespace diagon
