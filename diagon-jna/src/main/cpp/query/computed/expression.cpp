// Compiles the `expr` query to a Program. All its steps are doubles of IEEE 754, which may be infinite or NaN.
#include <initializer_list>
#include <string>

#include "base/error.h"
#include "mapping/schema.h"
#include "query/clauses/clauses.h"
#include "query/computed/operations.h"

namespace diagon {
namespace {

class ExpressionCompiler {
 public:
  ExpressionCompiler(const Schema& schema, v1::Program& out) : schema_(schema), out_(out) {}

  // Like all methods, it adds steps and returns the number of the last one.
  uint32_t condition(const v1::Expression& e, int depth) {
    const uint32_t value = compile(e, depth);
    const bool is_boolean = e.has_op() && e.op() >= Op::LT && e.op() <= Op::NOT;
    return is_boolean ? value : function(Op::NOT, function(Op::NOT, value));
  }

 private:
  using Op = v1::Expression;

  uint32_t compile(const v1::Expression& e, int depth) {
    if (depth > 100) throw Error(ErrorCode::kParsing, "expression is nested too deeply");
    switch (e.kind_case()) {
      case v1::Expression::kField: return field(e.field());
      case v1::Expression::kConstant: return constant(e.constant());
      case v1::Expression::kStringConstant:
        reject_argument("text can only be compared by == and != with a keyword field [" + e.string_constant() + "]");
      case v1::Expression::kOp: return operation(e, depth + 1);
      case v1::Expression::KIND_NOT_SET: break;
    }
    throw Error(ErrorCode::kParsing, "empty expression");
  }

  uint32_t operation(const v1::Expression& e, int depth) {
    const Op::Op op = e.op();
    if (op == Op::OP_UNSPECIFIED || !Op::Op_IsValid(op))
      throw Error(ErrorCode::kParsing, "unknown operation in expression");
    const bool is_unary = op == Op::NOT || op == Op::ABS || op == Op::SQRT || op >= Op::FLOOR;
    if (e.operands_size() != (op == Op::TERNARY ? 3 : is_unary ? 1 : 2))
      throw Error(ErrorCode::kParsing, "wrong number of operands in expression");
    if (is_unary) return function(op, compile(e.operands(0), depth));
    const v1::Expression &left = e.operands(0), &right = e.operands(1);
    if ((op == Op::EQ || op == Op::NE) && (left.has_string_constant() || right.has_string_constant())) {
      const uint32_t equal =
          left.has_string_constant() ? equals(right, left.string_constant()) : equals(left, right.string_constant());
      return op == Op::EQ ? equal : function(Op::NOT, equal);
    }
    if (op != Op::AND_ALSO && op != Op::OR_ELSE && op != Op::TERNARY) {
      const uint32_t first = compile(left, depth);
      return function(op, first, compile(right, depth));
    }
    // An operand that is not chosen may lack its value. A condition without a value leaves the result without one.
    const uint32_t test = condition(left, depth);
    const uint32_t second = op == Op::TERNARY ? compile(right, depth) : condition(right, depth);
    if (op == Op::AND_ALSO) return add(v1::Step::IF, {test, second, test});
    if (op == Op::OR_ELSE) return add(v1::Step::IF, {function(Op::NOT, test), second, test});
    const uint32_t otherwise = add(v1::Step::IF, {function(Op::NOT, test), compile(e.operands(2), depth), test});
    return add(v1::Step::IF, {test, second, otherwise});
  }

  uint32_t field(const std::string& name) {
    const FieldDef* def = schema_.find(name);
    if (def == nullptr) return add(v1::Step::CONSTANT, {});
    if (!def->has_column() || def->is_keyword() || def->type == v1::IP || def->type == v1::GEO_POINT ||
        def->type == v1::GEO_SHAPE || def->is_range())
      reject_argument("field of type [" + def->type_name() + "] has no numeric values [" + name + "]");
    const uint32_t step = add(v1::Step::LOWEST, {});
    last().set_field(def->millis != nullptr ? def->millis->name : def->name);
    return step;
  }

  uint32_t equals(const v1::Expression& other, const std::string& text) {
    if (other.has_string_constant()) return constant(other.string_constant() == text);
    const FieldDef* def = other.has_field() ? schema_.find(other.field()) : nullptr;
    if (other.has_field() && def == nullptr) return add(v1::Step::CONSTANT, {});
    if (def == nullptr || !def->is_keyword() || !def->has_column())
      reject_argument("text can only be compared with a keyword field [" + text + "]");
    const uint32_t step = add(v1::Step::LOWEST, {});
    last().set_field(def->name);
    last().set_term(text);
    return step;
  }

  uint32_t constant(double value) {
    const uint32_t step = add(v1::Step::CONSTANT, {});
    last().set_constant(exact_step_value(value));
    return step;
  }

  uint32_t function(Op::Op op, uint32_t operand) { return function(op, operand, operand); }

  uint32_t function(Op::Op op, uint32_t first, uint32_t second) {
    const uint32_t step = add(v1::Step::FUNCTION, {first, second});
    last().set_function(op);
    return step;
  }

  uint32_t add(v1::Step::Op op, std::initializer_list<uint32_t> operands) {
    v1::Step& step = *out_.add_steps();
    step.set_op(op);
    step.set_type(v1::Step::DOUBLE);
    step.mutable_operands()->Add(operands.begin(), operands.end());
    return static_cast<uint32_t>(out_.steps_size() - 1);
  }

  v1::Step& last() { return *out_.mutable_steps()->rbegin(); }

  const Schema& schema_;
  v1::Program& out_;
};

}  // namespace

WeightPtr compile_expr(Compiler& compiler, const v1::ExprQuery& query) {
  v1::Program program;
  ExpressionCompiler(compiler.snapshot().schema(), program).condition(query.expression(), 0);
  return compile_computed(compiler, program);
}

}  // namespace diagon
