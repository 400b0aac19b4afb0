#pragma once

#include <random>

#include "diagon/v1/search.pb.h"

namespace diagon::fuzz {

// Generates programs and tables over the fields of every_field(). Operands have the right types.
class TableGenerator {
 public:
  explicit TableGenerator(unsigned seed) : random_(seed) {}

  v1::TableAggregation groups() {
    v1::TableAggregation table;
    program_ = table.mutable_program();
    table.set_is_grouped(true);
    table.set_is_sorted(pick(2) == 0);
    for (unsigned n = any({0, 1, 1, 2, 3}); n > 0; --n) {
      auto& key = *table.add_keys();
      key.set_step(value());
      key.set_each_value(true);
    }
    table.add_measures();
    for (unsigned n = any({0, 0, 1, 2}); n > 0; --n) {
      auto& measure = *table.add_measures();
      measure.set_function(static_cast<v1::TableAggregation::Measure::Function>(pick(7)));
      measure.set_step(measure.function() == v1::TableAggregation::Measure::SUM ? whole(1) : value());
      if (pick(4) == 0) measure.set_filter(whole(1));
      measure.set_as_hashes(pick(2) == 0);
      if (pick(4) == 0) measure.set_hash_filter("bits");
      measure.set_rows(any({1, 2, 7}));
      measure.add_order()->set_key(whole(1));
    }
    return table;
  }

  v1::Program program() {
    v1::Program made;
    program_ = &made;
    whole(3);
    return made;
  }

  v1::ShardSearchRequest search() {
    v1::ShardSearchRequest request;
    request.set_size(pick(3));
    if (pick(2) == 0) *request.mutable_query()->mutable_computed() = program();
    *request.add_sort()->mutable_computed() = program();
    auto& table = *request.add_aggregations()->mutable_table() = groups();
    table.set_is_grouped(pick(4) != 0);
    table.set_is_final(pick(2) == 0);
    table.set_max_bytes(any({0, 100, 100'000}));
    table.set_limit(pick(3));
    table.add_order()->set_key(pick(2));
    if (pick(2) == 0) table.set_top_measure(pick(3));
    if (pick(2) == 0) table.mutable_partition()->set_to(random_());
    if (pick(2) == 0) table.mutable_group_partition()->set_to(random_());
    return request;
  }

 private:
  using Step = v1::Step;

  unsigned pick(size_t count) { return static_cast<unsigned>(random_() % count); }
  template <typename T>
  T any(std::initializer_list<T> choices) {
    return choices.begin()[pick(choices.size())];
  }

  uint32_t add(Step::Op op, Step::Type type, std::initializer_list<uint32_t> operands = {}) {
    Step& step = *program_->add_steps();
    step.set_op(op);
    step.set_type(type);
    for (uint32_t operand : operands) step.add_operands(operand);
    return static_cast<uint32_t>(program_->steps_size() - 1);
  }
  uint32_t field(const char* name, Step::Type type) {
    for (int i = 0; i < program_->steps_size(); ++i) {
      if (program_->steps(i).field() == name) return static_cast<uint32_t>(i);
    }
    const uint32_t step = add(Step::FIELD, type);
    program_->mutable_steps()->rbegin()->set_field(name);
    return step;
  }
  uint32_t constant() {
    const uint32_t step = add(Step::CONSTANT, Step::LONG);
    if (pick(12) != 0) program_->mutable_steps()->rbegin()->set_constant(any({-7, -1, 0, 1, 2, 500, 1000}));
    return step;
  }

  uint32_t value() {
    return pick(3) == 0   ? field(any({"tag", "column", "unused_tag", "unknown"}), Step::TEXT)
           : pick(4) == 0 ? real(1)
                          : whole(2);
  }
  uint32_t whole(int depth) {
    switch (depth == 0 ? 0 : pick(9)) {
      case 0: return field(any({"number", "number", "small", "when", "when", "flag"}), Step::LONG);
      case 1: return add(any({Step::NOT, Step::IS_NULL}), Step::LONG, {whole(depth - 1)});
      case 2: return add(Step::IF, Step::LONG, {whole(depth - 1), constant(), whole(depth - 1)});
      case 3: return add(Step::TO_LONG, Step::LONG, {real(depth - 1)});
      case 4: return add(Step::LENGTH, Step::LONG, {field("tag", Step::TEXT)});
      default:
        const auto op = static_cast<Step::Op>(Step::ADD + pick(Step::AND - Step::ADD + 1));
        return add(op, Step::LONG, {whole(depth - 1), pick(3) == 0 ? whole(depth - 1) : constant()});
    }
  }
  uint32_t real(int depth) {
    switch (depth == 0 ? 0 : pick(4)) {
      case 0: return field("price", Step::DOUBLE);
      case 1: return add(Step::TO_DOUBLE, Step::DOUBLE, {whole(depth - 1)});
      case 2:
        return add(any({Step::TO_FLOAT, Step::FROM_FLOAT, Step::FLOOR, Step::ROUND, Step::SQRT}), Step::DOUBLE,
                   {real(depth - 1)});
      default: return add(any({Step::SUBTRACT, Step::DIVIDE, Step::MODULO}), Step::DOUBLE, {real(0), real(depth - 1)});
    }
  }

  std::mt19937 random_;
  v1::Program* program_ = nullptr;
};

}  // namespace diagon::fuzz
