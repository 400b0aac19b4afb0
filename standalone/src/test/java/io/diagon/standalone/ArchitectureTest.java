package io.diagon.standalone;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import com.google.common.io.Resources;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.diagon.coordinator.CoordinatorApplication;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.http.RestEndpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.DefaultValue;
import tools.jackson.databind.JsonNode;

/** Checks the dependencies between the packages of the services and their libraries. */
class ArchitectureTest {
    private static final String CONFIG = "io.diagon.coordinator.config..";
    private static final String API = "io.diagon.coordinator.api..";
    private static final String HTTP = "io.diagon.coordinator.http..";
    private static final String CORE = "io.diagon.coordinator.core..";
    private static final String[] SERVICES = {"io.diagon.master..", "io.diagon.coordinator..", "io.diagon.datanode.."};

    /** The features of the coordinator's {@code api} that use other features. */
    private static final Map<String, Set<String>> USED_FEATURES = Map.of(
            "cat",
            Set.of("cluster", "snapshot", "tasks"),
            "cluster",
            Set.of("ingest"),
            "index",
            Set.of("tasks"),
            "lifecycle",
            Set.of("cluster", "snapshot", "tasks", "transforms"),
            "rebuild",
            Set.of("tasks"),
            "reindex",
            Set.of("search", "tasks"),
            "search",
            Set.of("cluster", "tasks"),
            "tasks",
            Set.of("cluster"));

    /** The packages that run only in a worker. */
    private static final String[] OF_WORKERS = """
        io.diagon.sql.. io.diagon.coordinator.api.sql io.diagon.ingest.processors io.diagon.analysis.lucene..
        io.diagon.analysis.worker.. io.diagon.coordinator.api.otlp""".split("\\s");

    /** The libraries that any code of a master, a data node or a coordinator's front may use. */
    private static final String[] FOUNDATION = """
        java.. javax.. com.sun.management.. jdk.management.. io.diagon.. com.google.common.. com.google.protobuf..
        io.grpc.. io.netty.. org.springframework.. org.slf4j.. io.micrometer.. io.prometheus.. io.github.resilience4j..
        com.github.benmanes.. tools.jackson.core.. tools.jackson.databind..
        org.pcollections.. reactor.netty.. org.apache.ratis.. io.kubernetes.. com.sun.jna..""".split("\\s");

    /** Without the generated messages. */
    private static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(file -> !file.contains("/io/diagon/protocol/") && !file.contains("/io/diagon/testing/"))
            .importPackages("io.diagon");

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.diagon.(**)").should().beFreeOfCycles().check(ALL);
    }

    /** The client library belongs to the command too, which has no other tree. */
    @Test
    void noServiceUsesTheTreeOfJackson() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.diagon.client..")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(JsonNode.class)
                .check(ALL);
    }

    @Test
    void noLibraryKnowsAService() {
        noClasses()
                .that()
                .resideOutsideOfPackages(SERVICES)
                .and()
                .resideOutsideOfPackage("io.diagon.standalone..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(SERVICES)
                .check(ALL);
    }

    @Test
    void theCoordinatorHasFourLevelsThatKnowOnlyThoseBelow() {
        classes()
                .that(resideInAPackage("io.diagon.coordinator..").and(not(type(CoordinatorApplication.class))))
                .and()
                .doNotHaveSimpleName("package-info")
                .should()
                .resideInAnyPackage(CONFIG, API, HTTP, CORE)
                .check(ALL);
        assertIndependent(API, CONFIG);
        assertIndependent(HTTP, CONFIG, API);
        assertIndependent(CORE, CONFIG, API, HTTP);
    }

    @Test
    void theDataNodeHasLevelsThatKnowOnlyThoseBelow() {
        String[] levels = Stream.of(".base..", ".storage..", ".lifecycle..", ".api..", "", ".rest", ".config")
                .map(level -> "io.diagon.datanode" + level)
                .toArray(String[]::new);
        classes()
                .that()
                .resideInAPackage("io.diagon.datanode..")
                .should()
                .resideInAnyPackage(levels)
                .check(ALL);
        for (int level = 0; level < 4; level++) {
            assertIndependent(levels[level], Arrays.copyOfRange(levels, level + 1, levels.length));
        }
    }

    @Test
    void featuresUseOnlyTheListedFeatures() {
        Map<String, Set<String>> used = new TreeMap<>();
        for (JavaClass origin : ALL.that(resideInAPackage(API))) {
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                JavaClass target = dependency.getTargetClass().getBaseComponentType();
                if (resideInAPackage(API).test(target) && !feature(target).equals(feature(origin))) {
                    used.computeIfAbsent(feature(origin), _ -> new TreeSet<>()).add(feature(target));
                }
            }
        }
        assertThat(used).isEqualTo(USED_FEATURES);
    }

    /** Spring finds an endpoint and the endpoint registers its routes, so a new one changes no other package. */
    @Test
    void onlyItsOwnPackageKnowsAnEndpoint() {
        JavaClasses endpoints = ALL.that(JavaClass.Predicates.implement(RestEndpoint.class));
        classes().should().resideInAPackage(API).check(endpoints);
        for (JavaClass endpoint : endpoints) {
            assertThat(endpoint.getDirectDependenciesToSelf())
                    .allMatch(use -> use.getOriginClass().getPackageName().equals(endpoint.getPackageName()));
        }
    }

    @Test
    void featuresGetTheirSearchRequestsFromSearches() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.diagon.coordinator.core.search..")
                .should()
                .callConstructorWhere(DescribedPredicate.describe(
                        "of SearchRequest", call -> call.getTargetOwner().isEquivalentTo(SearchRequest.class)))
                .check(ALL);
        assertIndependent(API, "io.diagon.coordinator.core.search.phase");
    }

    @Test
    void aDataNodeRunsNoOtherScriptsThanFormulas() {
        noClasses()
                .that()
                .resideInAnyPackage("io.diagon.datanode..", "io.diagon.engine")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io.diagon.script.(painless|wasm|shard(?!.ShardFormulas)).*")
                .orShould()
                .callMethodWhere(describe(
                        "compiles or runs a script",
                        call -> call.getTargetOwner().getSimpleName().equals("Scripts")
                                && !call.getName().matches("<init>|resolved|count|addStats")))
                .check(ALL);
    }

    /** A new library counts as open-ended. A method may use it after {@code requireWorker}. */
    @Test
    void codeOutsideOfTheWorkersUsesNoOtherLibrariesThanTheListedOnes() throws IOException {
        var ofWorker = resideInAnyPackage(OF_WORKERS).or(nameMatching(".*[.]TemplateParser.*"));
        // Scripts have a sandbox, and the engine in memory is only for development.
        var ofNodes = not(ofWorker.or(resideInAnyPackage("io.diagon.script..", "io.diagon.engine.memory")));
        var openEnded = ofWorker.or(not(resideInAnyPackage(FOUNDATION)));
        Set<String> uses = new TreeSet<>();
        for (JavaClass type : ALL.that(ofNodes)) {
            for (JavaAccess<?> access : type.getAccessesFromSelf()) {
                JavaClass target = access.getTargetOwner().getBaseComponentType();
                if (openEnded.test(target) && !requiresWorker(access.getOrigin())) {
                    uses.add(type.getName().replaceAll(".*[.]|[$].*", "") + " "
                            + (ofWorker.test(target)
                                    ? target.getSimpleName()
                                    : target.getName().replaceAll("^(\\w+[.]\\w+[.]\\w+).*", "$1")));
                }
            }
        }
        Set<String> listed =
                new TreeSet<>(Resources.readLines(Resources.getResource("node-libraries.txt"), StandardCharsets.UTF_8));
        listed.removeIf(line -> line.startsWith("#"));
        assertThat(Sets.symmetricDifference(uses, listed))
                .as("new or former uses")
                .isEmpty();
    }

    /** So a wrong placement of a route cannot bring their libraries into the front. */
    @ParameterizedTest
    @CsvSource({
        "sql.Sql, <init>",
        "sql.export.Export, <init>",
        "ingest.pipeline.PipelineParser, parse",
        "script.ScriptThreads, call",
        "coordinator.core.admin.AnalyzeClient, analyze",
        "coordinator.api.otlp.LogsEndpoint, export",
        "coordinator.http.BodyDecoder, convert"
    })
    void anEntranceToOpenEndedWorkRequiresTheWorker(String type, String method) {
        assertThat(ALL.get("io.diagon." + type).getCodeUnits())
                .filteredOn(code -> code.getName().equals(method))
                .isNotEmpty()
                .allMatch(ArchitectureTest::requiresWorker);
    }

    @Test
    void theParsersOfRequestsChangeCaseInLinearTime() {
        noClasses()
                .that()
                .resideInAnyPackage("..coordinator..", "..master..", "..dsl..", "io.diagon.settings", "io.diagon.index")
                .should()
                .callMethod(String.class, "toLowerCase", Locale.class)
                .orShould()
                .callMethod(String.class, "toUpperCase", Locale.class)
                .because("LowerCase and UpperCase are linear")
                .check(ALL);
    }

    @Test
    void theDslKnowsNeitherSpringNorNetty() {
        assertIndependent("io.diagon.dsl..", "org.springframework..", "io.netty..", "reactor..");
    }

    /** Records of limits say their defaults themselves, with an annotation. */
    @Test
    void onlyTheEdgesKnowSpring() {
        noClasses()
                .that()
                .resideOutsideOfPackages(API, HTTP, "..rest..", "..grpc..", "..rpc..", "..config..", "..metrics..")
                .and()
                .resideOutsideOfPackages("io.diagon.kubernetes", "io.diagon.tls", "io.diagon.standalone")
                .and()
                .haveSimpleNameNotEndingWith("Application")
                .should()
                .dependOnClassesThat(resideInAPackage("org.springframework..").and(not(type(DefaultValue.class))))
                .check(ALL);
    }

    @Test
    void onlyOnePackageKnowsKubernetes() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..kubernetes..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.kubernetes..")
                .check(ALL);
    }

    @Test
    void everyClassIsNamedAfterAConcept() {
        noClasses()
                .should()
                .haveNameMatching(".*(Util|Utils|Helper|Helpers|Common|Manager|Impl|Info|Data|Processor)")
                .check(ALL);
    }

    private static void assertIndependent(String origin, String... targets) {
        noClasses()
                .that()
                .resideInAPackage(origin)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(targets)
                .check(ALL);
    }

    private static boolean requiresWorker(JavaCodeUnit code) {
        return code.getMethodCallsFromSelf().stream()
                .anyMatch(call -> call.getName().equals("requireWorker"));
    }

    private static String feature(JavaClass type) {
        return type.getPackageName().split("\\.")[4];
    }
}
