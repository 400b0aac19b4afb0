package io.diagon.benchmarks.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.benchmarks.rest.RequestClass.Group;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestClassesTest {
    @Test
    void everyClassOfTheSummaryHasTwoThousandDifferentRequests() {
        List<RequestClass> classes = RequestClasses.draw(RestOptions.parse());

        assertThat(classes).extracting(RequestClass::name).doesNotHaveDuplicates();
        assertThat(classes)
                .filteredOn(each -> each.group() != Group.FEW_VARIANTS)
                .hasSizeGreaterThan(50)
                .allSatisfy(each -> assertThat(Set.copyOf(each.requests()).size())
                        .as(each.name())
                        .isGreaterThanOrEqualTo(2_000));
    }

    @Test
    void aClassWithoutVariantsHasOneRequest() {
        assertThat(RequestClasses.draw(RestOptions.parse("classes=all:")))
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.requests()).hasSize(1));
    }
}
