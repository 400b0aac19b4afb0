package io.diagon.coordinator.core.access.resources;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UserVariablesTest {
    private final UserVariables user = UserVariables.of(
            "\"ann\",\"bob\"",
            List.of("a", "b"),
            List.of(),
            Map.of("attr.jwt.text", "[1,2]", "attr.jwt.array", "[1,2]"),
            Set.of("attr.jwt.array"));

    @Test
    void aTextIsOneValueWhateverItLooksLike() {
        assertThat(user.inQuery("[${user.name}]")).hasValue("[\"\\\"ann\\\",\\\"bob\\\"\"]");
        assertThat(user.inQuery("[${attr.jwt.text}]")).hasValue("[\"[1,2]\"]");
    }

    @Test
    void rolesAndArraysAreSeveralValues() {
        assertThat(user.inQuery("[${user.roles}]")).hasValue("[\"a\",\"b\"]");
        assertThat(user.inQuery("[${user_roles},${attr_jwt_array}]")).hasValue("[\"a\",\"b\",1,2]");
        assertThat(user.inQuery("[${attr.jwt.array}]")).hasValue("[1,2]");
    }
}
