#pragma once

#include <cstdint>

#include "values/number.h"

namespace diagon {

struct FieldDef;

// Returns the value that the column of a numeric field stores for a number. Throws kMapperParsing if the number is out
// of range, or if it has a fraction and the field does not coerce.
int64_t encode_number(const FieldDef& field, const Number& number);

// One bound of a range query, as an inclusive bound on column values. below_all and above_all say that the bound is
// below or above all values of the type.
struct EncodedBound {
  int64_t value = 0;
  bool below_all = false;
  bool above_all = false;
};
EncodedBound encode_bound(const FieldDef& field, const Number& number, bool is_lower, bool inclusive);

}  // namespace diagon
