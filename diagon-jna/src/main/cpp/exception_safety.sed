# Makes the classes that protoc 3.21 generates exception-safe, because an AllocationGuard lets any allocation throw.
# refused_allocations_test.cpp fails if another version of protoc needs other rules.

# A oneof gets its case after its message. Otherwise the destructor deletes a pointer that was never set.
/^    set_has_\w*();$/ {
  N
  s/^\(.*\)\n\(.* = CreateMaybeMessage<.*\)$/\2\n\1/
}

# A move from or to an arena copies.
s/^\(  inline \w*& operator=(\w*&& from)\) noexcept {$/\1 {/

# A copy constructor delegates, so the destructor frees a half copy.
/^\w*::\w*(const \w*& from)$/,/^}$/ {
  s/^\(\w*\)::\w*(const \w*& from)$/& : \1() { MergeFrom(from); }/p
  d
}

s|^// @@protoc_insertion_point(includes)$|#include "base/message_fields.h"|
s/^  \(_this->_impl_\.\w*\)\.MergeFrom(\(from\._impl_\.\w*\));$/  ::diagon::merge_field(\2, \1);/
s/ctx->ParseMessage(\(&_impl_\.\w*\), ptr)/::diagon::change_map([\&] { return &; })/
