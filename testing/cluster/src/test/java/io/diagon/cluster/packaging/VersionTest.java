package io.diagon.cluster.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.BuildVersion;
import io.diagon.testing.Repository;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionTest {
    @ParameterizedTest
    @CsvSource({
        "helm/diagon/Chart.yaml,version: %s",
        "helm/diagon/Chart.yaml,appVersion: \"%s\"",
        "compose.yaml,diagon-datanode:%s",
        "CHANGELOG.md,## %s",
        "docs/start/first-hour.md,diagon-%s/bin"
    })
    void everyPartOfAReleaseHasTheVersionOfTheBuild(String file, String text) {
        assertThat(Repository.read(Repository.ROOT.resolve(file))).contains(text.formatted(BuildVersion.CURRENT));
    }
}
