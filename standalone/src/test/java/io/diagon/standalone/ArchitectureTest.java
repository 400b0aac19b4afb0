package io.diagon.standalone;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** What the classes of the three services may depend on. */
class ArchitectureTest {
    private static final JavaClasses SERVICES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.diagon.master", "io.diagon.coordinator", "io.diagon.datanode");

    @ParameterizedTest
    @ValueSource(strings = {"io.diagon.master.(*)..", "io.diagon.coordinator.(**)", "io.diagon.datanode.(*).."})
    void packagesHaveNoCycles(String packages) {
        slices().matching(packages).should().beFreeOfCycles().check(SERVICES);
    }

    /** Records of limits say their defaults themselves, with an annotation. */
    @Test
    void onlyTheEdgesKnowSpring() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..rest..", "..grpc..", "..rpc..", "..config..", "..metrics..")
                .and()
                .haveSimpleNameNotEndingWith("Application")
                .should()
                .dependOnClassesThat(resideInAPackage("org.springframework..")
                        .and(not(type(DefaultValue.class)))
                        .and(not(resideInAPackage("org.springframework.security.crypto.."))))
                .check(SERVICES);
    }

    @Test
    void onlyOnePackageKnowsKubernetes() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..kubernetes..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.kubernetes..")
                .check(SERVICES);
    }

    @Test
    void everyClassIsNamedAfterAConcept() {
        noClasses()
                .should()
                .haveNameMatching(".*(Util|Utils|Helper|Helpers|Common|Manager|Impl|Info|Data|Processor)")
                .check(SERVICES);
    }
}
