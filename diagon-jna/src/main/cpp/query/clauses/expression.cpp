#include <algorithm>
#include <cmath>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/error.h"
#include "diagon/v1/query.pb.h"
#include "mapping/schema.h"
#include "query/clauses/clauses.h"
#include "query/scorers/column_scorer.h"
#include "segment/segment_reader.h"

namespace diagon {
namespace {

// The values of an expression for a block of documents. known[i] is false if document i has no value in a field that is
// needed.
struct ExpressionBlock {
  static constexpr uint32_t kSize = 256;
  double values[kSize];
  bool known[kSize];
};

// A node of an arithmetic expression over doc values. Evaluated for blocks of documents.
class ExpressionNode {
 public:
  virtual ~ExpressionNode() = default;
  // Evaluates the documents [from, from + count) of the segment.
  virtual void evaluate(size_t segment, uint32_t from, uint32_t count, ExpressionBlock& out) const = 0;
};

using Op = v1::Expression;
using NodePtr = std::unique_ptr<ExpressionNode>;

bool truth(double value) { return value != 0 && !std::isnan(value); }

class ConstantNode final : public ExpressionNode {
 public:
  explicit ConstantNode(double value) : value_(value) {}
  void evaluate(size_t, uint32_t, uint32_t count, ExpressionBlock& out) const override {
    std::fill_n(out.values, count, value_);
    std::fill_n(out.known, count, true);
  }

 private:
  double value_;
};

// Sets the values of the documents from `from` on to f(their lowest value).
template <typename F>
void each_first_value(const Column& column, uint32_t from, uint32_t count, ExpressionBlock& out, F&& f) {
  if (column.is_dense()) {
    std::array<uint64_t, sizeof(out.known)> codes;
    column.codes.read(from, count, codes.data());
    std::fill_n(out.known, count, true);
    for (uint32_t i = 0; i < count; ++i) out.values[i] = f(column.value_of(codes[i]));
    return;
  }
  ColumnCursor cursor(column);
  for (uint32_t i = 0; i < count; ++i) {
    const auto [begin, end] = cursor.indexes_of(from + i);
    out.known[i] = begin != end;
    if (out.known[i]) out.values[i] = f(column.value_of(cursor.code_at(begin)));
  }
}

class FieldNode final : public ExpressionNode {
 public:
  FieldNode(const Snapshot& snapshot, std::string name) : snapshot_(snapshot), name_(std::move(name)) {}

  void evaluate(size_t segment, uint32_t from, uint32_t count, ExpressionBlock& out) const override {
    const Column* column = snapshot_.segment(segment).column(name_);
    if (column == nullptr || column->kind == Column::Kind::kOrdinal) {
      std::fill_n(out.known, count, false);
      return;
    }
    each_first_value(*column, from, count, out,
                     [kind = column->kind](int64_t value) { return as_double(kind, value); });
  }

 private:
  const Snapshot& snapshot_;
  std::string name_;
};

// Compares a keyword field with a text.
class TextNode final : public ExpressionNode {
 public:
  TextNode(const Snapshot& snapshot, std::string name, std::string text, bool equal)
      : snapshot_(snapshot), name_(std::move(name)), text_(std::move(text)), equal_(equal) {}

  void evaluate(size_t segment, uint32_t from, uint32_t count, ExpressionBlock& out) const override {
    const Column* column = snapshot_.segment(segment).column(name_);
    if (column == nullptr) {
      std::fill_n(out.known, count, false);
      return;
    }
    const auto wanted = column->terms.find(text_);
    each_first_value(*column, from, count, out, [&](int64_t ordinal) { return (wanted == ordinal) == equal_ ? 1 : 0; });
  }

 private:
  const Snapshot& snapshot_;
  std::string name_;
  std::string text_;
  bool equal_;
};

class AndOrNode final : public ExpressionNode {
 public:
  AndOrNode(NodePtr left, NodePtr right, bool either)
      : left_(std::move(left)), right_(std::move(right)), either_(either) {}

  void evaluate(size_t segment, uint32_t from, uint32_t count, ExpressionBlock& out) const override {
    left_->evaluate(segment, from, count, out);
    auto right = std::make_unique<ExpressionBlock>();
    right_->evaluate(segment, from, count, *right);
    for (uint32_t i = 0; i < count; ++i) {
      if (!out.known[i]) continue;
      // The left operand decides, so the right one may be unknown.
      if (truth(out.values[i]) == either_) {
        out.values[i] = either_ ? 1 : 0;
        continue;
      }
      out.known[i] = right->known[i];
      out.values[i] = right->known[i] && truth(right->values[i]) ? 1 : 0;
    }
  }

 private:
  NodePtr left_, right_;
  bool either_;
};

class TernaryNode final : public ExpressionNode {
 public:
  TernaryNode(NodePtr condition, NodePtr then, NodePtr otherwise)
      : condition_(std::move(condition)), then_(std::move(then)), otherwise_(std::move(otherwise)) {}

  void evaluate(size_t segment, uint32_t from, uint32_t count, ExpressionBlock& out) const override {
    auto condition = std::make_unique<ExpressionBlock>(), then = std::make_unique<ExpressionBlock>();
    condition_->evaluate(segment, from, count, *condition);
    then_->evaluate(segment, from, count, *then);
    otherwise_->evaluate(segment, from, count, out);
    for (uint32_t i = 0; i < count; ++i) {
      if (!condition->known[i]) {
        out.known[i] = false;
      } else if (truth(condition->values[i])) {
        out.known[i] = then->known[i];
        out.values[i] = then->values[i];
      }
    }
  }

 private:
  NodePtr condition_, then_, otherwise_;
};

template <typename F>
class UnaryNode final : public ExpressionNode {
 public:
  UnaryNode(NodePtr operand, F f) : operand_(std::move(operand)), f_(f) {}
  void evaluate(size_t segment, uint32_t from, uint32_t count, ExpressionBlock& out) const override {
    operand_->evaluate(segment, from, count, out);
    for (uint32_t i = 0; i < count; ++i) {
      if (out.known[i]) out.values[i] = f_(out.values[i]);
    }
  }

 private:
  NodePtr operand_;
  F f_;
};

template <typename F>
class BinaryNode final : public ExpressionNode {
 public:
  BinaryNode(NodePtr left, NodePtr right, F f) : left_(std::move(left)), right_(std::move(right)), f_(f) {}
  void evaluate(size_t segment, uint32_t from, uint32_t count, ExpressionBlock& out) const override {
    left_->evaluate(segment, from, count, out);
    ExpressionBlock right;
    right_->evaluate(segment, from, count, right);
    for (uint32_t i = 0; i < count; ++i) {
      out.known[i] = out.known[i] && right.known[i];
      if (out.known[i]) out.values[i] = f_(out.values[i], right.values[i]);
    }
  }

 private:
  NodePtr left_, right_;
  F f_;
};

template <typename F>
NodePtr unary(NodePtr operand, F f) {
  return std::make_unique<UnaryNode<F>>(std::move(operand), f);
}
template <typename F>
NodePtr binary(NodePtr left, NodePtr right, F f) {
  return std::make_unique<BinaryNode<F>>(std::move(left), std::move(right), f);
}

class ExpressionCompiler {
 public:
  explicit ExpressionCompiler(const Snapshot& snapshot) : snapshot_(snapshot) {}

  NodePtr compile(const v1::Expression& e, int depth = 0) const {
    if (depth > 100) throw Error(ErrorCode::kParsing, "expression is nested too deeply");
    switch (e.kind_case()) {
      case v1::Expression::kField: return field(e.field());
      case v1::Expression::kConstant: return std::make_unique<ConstantNode>(e.constant());
      case v1::Expression::kStringConstant:
        throw Error(ErrorCode::kIllegalArgument,
                    "text can only be compared by == and != with a keyword field [" + e.string_constant() + "]");
      case v1::Expression::kOp: return operation(e, depth + 1);
      case v1::Expression::KIND_NOT_SET: break;
    }
    throw Error(ErrorCode::kParsing, "empty expression");
  }

 private:
  NodePtr field(const std::string& name) const {
    const FieldDef* def = snapshot_.schema().find(name);
    if (def == nullptr) return std::make_unique<FieldNode>(snapshot_, name);
    if (!def->has_column() || def->is_keyword() || def->type == v1::IP || def->type == v1::GEO_POINT ||
        def->type == v1::GEO_SHAPE || def->is_range()) {
      throw Error(ErrorCode::kIllegalArgument,
                  "field of type [" + def->type_name() + "] has no numeric values [" + name + "]");
    }
    return std::make_unique<FieldNode>(snapshot_, def->millis != nullptr ? def->millis->name : def->name);
  }

  NodePtr operation(const v1::Expression& e, int depth) const {
    bool three = e.op() == Op::TERNARY,
         one = (e.op() >= Op::ABS && e.op() <= Op::SQRT) || e.op() >= Op::FLOOR || e.op() == Op::NOT;
    if (e.operands_size() != (three ? 3 : one ? 1 : 2))
      throw Error(ErrorCode::kParsing, "wrong number of operands in expression");
    if (e.op() == Op::EQ || e.op() == Op::NE) {
      for (int i = 0; i < 2; ++i) {
        if (e.operands(i).kind_case() == v1::Expression::kStringConstant)
          return text(e.operands(1 - i), e.operands(i).string_constant(), e.op() == Op::EQ);
      }
    }
    NodePtr a = compile(e.operands(0), depth), b = one ? nullptr : compile(e.operands(1), depth);
    switch (e.op()) {
      case Op::ADD: return binary(std::move(a), std::move(b), [](double x, double y) { return x + y; });
      case Op::SUB: return binary(std::move(a), std::move(b), [](double x, double y) { return x - y; });
      case Op::MUL: return binary(std::move(a), std::move(b), [](double x, double y) { return x * y; });
      case Op::DIV: return binary(std::move(a), std::move(b), [](double x, double y) { return x / y; });
      case Op::MOD: return binary(std::move(a), std::move(b), [](double x, double y) { return std::fmod(x, y); });
      case Op::POW: return binary(std::move(a), std::move(b), [](double x, double y) { return std::pow(x, y); });
      case Op::LT: return binary(std::move(a), std::move(b), [](double x, double y) { return x < y ? 1.0 : 0.0; });
      case Op::LE: return binary(std::move(a), std::move(b), [](double x, double y) { return x <= y ? 1.0 : 0.0; });
      case Op::GT: return binary(std::move(a), std::move(b), [](double x, double y) { return x > y ? 1.0 : 0.0; });
      case Op::GE: return binary(std::move(a), std::move(b), [](double x, double y) { return x >= y ? 1.0 : 0.0; });
      case Op::EQ: return binary(std::move(a), std::move(b), [](double x, double y) { return x == y ? 1.0 : 0.0; });
      case Op::NE: return binary(std::move(a), std::move(b), [](double x, double y) { return x != y ? 1.0 : 0.0; });
      case Op::AND_ALSO: return std::make_unique<AndOrNode>(std::move(a), std::move(b), false);
      case Op::OR_ELSE: return std::make_unique<AndOrNode>(std::move(a), std::move(b), true);
      case Op::NOT: return unary(std::move(a), [](double x) { return truth(x) ? 0.0 : 1.0; });
      case Op::TERNARY: return std::make_unique<TernaryNode>(std::move(a), std::move(b), compile(e.operands(2), depth));
      case Op::ABS: return unary(std::move(a), [](double x) { return std::abs(x); });
      case Op::SQRT: return unary(std::move(a), [](double x) { return std::sqrt(x); });
      case Op::MIN_OF:
        return binary(std::move(a), std::move(b), [](double x, double y) { return std::isnan(x) || x < y ? x : y; });
      case Op::MAX_OF:
        return binary(std::move(a), std::move(b), [](double x, double y) { return std::isnan(x) || x > y ? x : y; });
      case Op::FLOOR: return unary(std::move(a), [](double x) { return std::floor(x); });
      case Op::CEIL: return unary(std::move(a), [](double x) { return std::ceil(x); });
      // Rounds halves up, as Java does.
      case Op::ROUND: return unary(std::move(a), [](double x) { return std::floor(x + 0.5); });
      case Op::LOG: return unary(std::move(a), [](double x) { return std::log(x); });
      case Op::LOG10: return unary(std::move(a), [](double x) { return std::log10(x); });
      case Op::EXP_OF: return unary(std::move(a), [](double x) { return std::exp(x); });
      case Op::SIN: return unary(std::move(a), [](double x) { return std::sin(x); });
      case Op::COS: return unary(std::move(a), [](double x) { return std::cos(x); });
      case Op::TAN: return unary(std::move(a), [](double x) { return std::tan(x); });
      case Op::NEG: return unary(std::move(a), [](double x) { return -x; });
      default: throw Error(ErrorCode::kParsing, "unknown operation in expression");
    }
  }

  NodePtr text(const v1::Expression& other, const std::string& wanted, bool equal) const {
    if (other.kind_case() == v1::Expression::kStringConstant)
      return std::make_unique<ConstantNode>((other.string_constant() == wanted) == equal ? 1 : 0);
    const FieldDef* def =
        other.kind_case() == v1::Expression::kField ? snapshot_.schema().find(other.field()) : nullptr;
    if (other.kind_case() == v1::Expression::kField && def == nullptr)
      return std::make_unique<TextNode>(snapshot_, other.field(), wanted, equal);
    if (def == nullptr || !def->is_keyword() || !def->has_column())
      throw Error(ErrorCode::kIllegalArgument, "text can only be compared with a keyword field [" + wanted + "]");
    return std::make_unique<TextNode>(snapshot_, def->name, wanted, equal);
  }

  const Snapshot& snapshot_;
};

std::unique_ptr<ExpressionNode> compile_expression(const v1::Expression& expression, const Snapshot& snapshot) {
  return ExpressionCompiler(snapshot).compile(expression);
}

class ExpressionScorer final : public WindowScorer {
 public:
  ExpressionScorer(std::shared_ptr<const ExpressionNode> expression, size_t segment, uint32_t max_doc)
      : WindowScorer(max_doc, max_doc, ExpressionBlock::kSize), expression_(std::move(expression)), segment_(segment) {}

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    for (uint32_t at = from; at < to; at += ExpressionBlock::kSize) {
      uint32_t count = std::min(ExpressionBlock::kSize, to - at);
      expression_->evaluate(segment_, at, count, block_);
      for (uint32_t i = 0; i < count; ++i) {
        bool match = block_.known[i] && block_.values[i] != 0 && !std::isnan(block_.values[i]);
        words[(at - from + i) >> 6] |= uint64_t{match} << ((at - from + i) & 63);
      }
    }
  }

 private:
  std::shared_ptr<const ExpressionNode> expression_;
  size_t segment_;
  ExpressionBlock block_;
};

}  // namespace

WeightPtr compile_expr(Compiler& compiler, const v1::ExprQuery& query) {
  std::shared_ptr<const ExpressionNode> expression = compile_expression(query.expression(), compiler.snapshot());
  return filter_weight([&snapshot = compiler.snapshot(), expression](size_t segment) -> std::unique_ptr<Scorer> {
    return std::make_unique<ExpressionScorer>(expression, segment, snapshot.segment(segment).max_doc());
  });
}

}  // namespace diagon
