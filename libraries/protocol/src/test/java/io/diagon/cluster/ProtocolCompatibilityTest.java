package io.diagon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.record.RecordBatch;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Refuses a change of the {@code .proto} files that the last release could not read or would misread.
 * {@code released-protocol.txt} has a line for each field, value and method of that release.
 * {@code -Dprotocol.write=true} writes it for a new release.
 */
class ProtocolCompatibilityTest {
    private static final Path RELEASED = Path.of("src/test/resources/released-protocol.txt");

    @Test
    void releasedFieldsStayAndNewOnesHaveAFeatureLevel() throws Exception {
        SortedSet<String> current = new TreeSet<>();
        for (FileDescriptor file : files()) {
            file.getMessageTypes().forEach(type -> describe(type, current));
            file.getEnumTypes().forEach(type -> describe(type, current));
            file.getServices()
                    .forEach(service -> service.getMethods()
                            .forEach(method -> current.add(method.getFullName()
                                    + (method.isClientStreaming() ? " stream " : " ")
                                    + method.getInputType().getName()
                                    + (method.isServerStreaming() ? " stream " : " ")
                                    + method.getOutputType().getName())));
        }
        if (Boolean.getBoolean("protocol.write")) {
            Files.write(RELEASED, current);
        }
        assertThat(problems(Set.copyOf(Files.readAllLines(RELEASED)), current, FeatureGate.PROTOCOL))
                .isEmpty();
    }

    @Test
    void aChangedARemovedAndAnUngatedFieldAreFound() {
        assertThat(problems(
                        Set.of("M.a 1 INT32", "M.b 2 BOOL", "M.c 3 BOOL"),
                        Set.of("M.a 1 STRING", "M.c 3 BOOL", "M.d 4 BOOL", "M.e 5 BOOL"),
                        new FeatureGate(Map.of("M.e", 2))))
                .extracting(problem -> problem.split(": ")[1])
                .containsExactlyInAnyOrder("M.a 1 INT32", "M.b 2 BOOL", "M.a 1 STRING", "M.d 4 BOOL");
    }

    @Test
    void onlyTheFieldsOfANewTypeNeedNoLevel() {
        assertThat(problems(
                        Set.of("M.a 1 Empty"),
                        Set.of("M.a 1 Empty", "Empty.b 1 New", "New.c 1 BOOL", "NewService.Call M M"),
                        new FeatureGate(Map.of())))
                .extracting(problem -> problem.split(": ")[1])
                .containsExactlyInAnyOrder("Empty.b 1 New", "NewService.Call M M");
    }

    @ParameterizedTest
    @ValueSource(strings = {"diagon.v1.ClusterRecord.node_put", "diagon.v1.Node.roles", "diagon.v1.NodeRole.DATA"})
    void theGateRefusesANewerFieldAtAnyDepth(String name) {
        RecordBatch.Builder batch = RecordBatch.newBuilder();
        batch.addRecordsBuilder().setNodeRemoved("a");
        FeatureGate gate = new FeatureGate(Map.of(name, 2));
        gate.checkValue(batch.build(), 1);
        batch.addRecordsBuilder().getNodePutBuilder().addRoles(NodeRole.DATA);
        gate.checkValue(batch.build(), 2);
        assertThatThrownBy(() -> gate.checkValue(batch.build(), 1))
                .hasMessageContaining("finish the upgrade")
                .hasMessageContaining(name);
    }

    private static List<String> problems(Set<String> released, Set<String> current, FeatureGate gate) {
        Set<String> words = released.stream()
                .flatMap(line -> Stream.concat(Stream.of(owner(line)), Stream.of(line.split(" "))))
                .collect(Collectors.toSet());
        return Stream.concat(
                        released.stream()
                                .filter(line -> !current.contains(line))
                                .map(line -> "the last release needs this unchanged: " + line),
                        current.stream()
                                .filter(line -> !released.contains(line)
                                        && !isOfNewType(line, words)
                                        && !gate.levels().containsKey(line.split(" ")[0]))
                                .map(line -> "give this a level in FeatureGate.PROTOCOL: " + line))
                .toList();
    }

    /** Only a new field or method leads to a new type, and that has a level. */
    private static boolean isOfNewType(String line, Set<String> releasedWords) {
        return line.matches("\\S+ \\d.*") && !releasedWords.contains(owner(line));
    }

    private static String owner(String line) {
        return line.split(" ")[0].replace("diagon.v1.", "").replaceFirst("\\.\\w+$", "");
    }

    private static void describe(Descriptor type, Set<String> lines) {
        for (FieldDescriptor field : type.getFields()) {
            String name = field.toProto().getTypeName().replace(".diagon.v1.", "");
            lines.add(field.getFullName() + " " + field.getNumber() + (field.isRepeated() ? " repeated " : " ")
                    + (name.isEmpty() ? field.getType() : name)
                    + (field.getContainingOneof() == null
                            ? ""
                            : " in " + field.getContainingOneof().getName()));
        }
        type.getNestedTypes().forEach(nested -> describe(nested, lines));
        type.getEnumTypes().forEach(nested -> describe(nested, lines));
    }

    private static void describe(EnumDescriptor type, Set<String> lines) {
        type.getValues().forEach(value -> lines.add(value.getFullName() + " " + value.getNumber()));
    }

    /** Finds each file by the class of its first message. */
    private static List<FileDescriptor> files() throws Exception {
        Pattern first = Pattern.compile("(?s)java_package = \"(.*?)\".*?\nmessage (\\w+)");
        List<FileDescriptor> files = new ArrayList<>();
        for (File source : new File("src/main/proto/diagon/v1").listFiles()) {
            MatchResult found = first.matcher(Files.readString(source.toPath()))
                    .results()
                    .findFirst()
                    .orElseThrow();
            files.add(((Descriptor) Class.forName(found.group(1) + "." + found.group(2))
                            .getMethod("getDescriptor")
                            .invoke(null))
                    .getFile());
        }
        return files;
    }
}
