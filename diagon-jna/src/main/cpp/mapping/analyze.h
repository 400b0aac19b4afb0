#pragma once

#include "diagon/v1/shard.pb.h"
#include "mapping/schema.h"

namespace diagon {

// The _analyze API: returns the tokens of texts. If `schema` is null, only built-in analyzers and those of the request
// are known. Offsets are UTF-16 code units, counted through all texts. Positions continue from text to text with a gap
// of 100.
v1::AnalyzeResponse analyze(const v1::AnalyzeRequest& request, const Schema* schema);

}  // namespace diagon
