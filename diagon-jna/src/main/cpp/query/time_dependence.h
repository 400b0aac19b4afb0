#pragma once

#include "query/context.h"

namespace diagon {

// False only if the matches and the scores of the query are the same at any time. The caller checks derived fields.
bool may_depend_on_time(const v1::Query& query, const Schema& schema);

}  // namespace diagon
