package io.diagon.dsl.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.FunctionScoreQuery.ScoreMode;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.Query;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueryParserTest {
    @Test
    void shortAndLongFormsGiveTheSameQuery() {
        assertThat(parse("{'term':{'f':'v'}}")).isEqualTo(parse("{'term':{'f':{'value':'v'}}}"));
        assertThat(parse("{'match':{'f':'a b'}}")).isEqualTo(parse("{'match':{'f':{'query':'a b'}}}"));
        assertThat(parse("{'bool':{'must':{'match_all':{}}}}"))
                .isEqualTo(parse("{'bool':{'must':[{'match_all':{}}]}}"));
    }

    @Test
    void parametersAreSet() {
        Query query =
                parse("{'match':{'f':{'query':'a b','operator':'and','boost':2,'_name':'n','fuzziness':'AUTO'}}}");

        assertThat(query.getMatch().getOperator()).isEqualTo(Operator.AND);
        assertThat(query.getMatch().getFuzziness().getAuto()).isTrue();
        assertThat(query.getBoost()).isEqualTo(2f);
        assertThat(query.getName()).isEqualTo("n");
    }

    @Test
    void expressionsAreParsedAsTrees() {
        Query query = parse("{'expr':{'op':'>','left':{'op':'*','left':{'field':'price'},'right':{'const':1.2}},"
                + "'right':{'const':100}}}");

        assertThat(query.getExpr().getExpression().getOperandsCount()).isEqualTo(2);
        assertThat(query.getExpr().getExpression().getOperands(0).getOperands(0).getField())
                .isEqualTo("price");
    }

    @Test
    void unknownQueriesAndParametersAreRejectedByName() {
        assertRejected("{'foo':{}}", ErrorCode.PARSING, "unknown query [foo]");
        assertRejected("{'term':{'f':{'value':1,'x':2}}}", ErrorCode.PARSING, "[term] query does not support [x]");
        assertRejected("{'bool':{'mast':[]}}", ErrorCode.PARSING, "[bool] query does not support [mast]");
        assertRejected("{'match':5}", ErrorCode.PARSING, "no start_object after query name");
        assertRejected("{'term':{'a':1,'b':2}}", ErrorCode.PARSING, "multiple fields");
        assertRejected("{}", ErrorCode.ILLEGAL_ARGUMENT, "empty clause");
    }

    @Test
    void errorsHaveAPosition() {
        assertThatThrownBy(() -> parse("{'foo':{}}")).isInstanceOfSatisfying(SearchException.class, failure -> {
            assertThat(failure.line()).isEqualTo(1);
            assertThat(failure.column()).isEqualTo(8);
        });
    }

    @Test
    void deepNestingIsRejected() {
        String deep = "{'bool':{'must':".repeat(60) + "{'match_all':{}}" + "}}".repeat(60);
        assertRejected(deep, ErrorCode.ILLEGAL_ARGUMENT, "nested depth");
        assertRejected("[".repeat(5000), ErrorCode.JSON_PARSE, "nesting depth");
    }

    @Test
    void scoreModeAvgKeepsTheWeightOfASingleFunction() {
        Query query = parse("{'function_score':{'functions':[{'weight':2}],'score_mode':'avg'}}");
        assertThat(query.getFunctionScore().getScoreMode()).isEqualTo(ScoreMode.SCORE_MULTIPLY);
    }

    @Test
    void queryStringRejectsSyntaxErrorsAndSimpleQueryStringAcceptsThem() {
        for (String broken : List.of("title:(fox", "\"open", "AND", "[1 TO", "a AND", "()", "^2")) {
            assertThatThrownBy(() -> queryString(broken)).as(broken).isInstanceOf(SearchException.class);
        }
        for (String any : List.of("(fox", "\"open", "+", "|||", "-", "()", "~2", "*", "((((", "a -", "\\")) {
            assertThat(parse("{'simple_query_string':{'query':'"
                            + any.replace("\\", "\\\\").replace("\"", "\\\"") + "','fields':['f']}}"))
                    .as(any)
                    .isNotNull();
        }
    }

    private static Query queryString(String text) {
        return parse("{'query_string':{'query':'" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "'}}");
    }

    private static FieldMapping field(String name, FieldType type) {
        return FieldMapping.newBuilder().setName(name).setType(type).build();
    }

    private static Query parse(String json) {
        IndexMapping mapping = IndexMapping.newBuilder()
                .addProperties(field("title", FieldType.TEXT))
                .addProperties(field("tag", FieldType.KEYWORD))
                .build();
        QueryContext context = new QueryContext(new FieldCatalog(() -> List.of(mapping)), 0);
        return QueryParser.parseNested(
                Json.parse(ByteString.copyFrom(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8))), context);
    }

    private static void assertRejected(String json, ErrorCode code, String reason) {
        assertThatThrownBy(() -> parse(json)).isInstanceOfSatisfying(SearchException.class, failure -> {
            assertThat(failure.code()).isEqualTo(code);
            assertThat(failure).hasMessageContaining(reason);
        });
    }
}
