package io.diagon.migration.metadata;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Reads the users and roles of OpenSearch's security plugin. */
final class SecurityDefinitions {
    private static final List<String> FLAGS = List.of("reserved", "hidden", "static");

    private SecurityDefinitions() {}

    /** @param usersFile has the hashes of passwords, which the API hides; empty: none */
    static List<Definition> read(PluginApi plugins, String usersFile) {
        JsonNode users = list(plugins, Kind.USER);
        JsonNode mappings = list(plugins, Kind.ROLE_MAPPING);
        Set<String> usedRoles = new HashSet<>(mappings.propertyNames());
        users.forEach(user -> user.path("opendistro_security_roles").forEach(role -> usedRoles.add(role.asString())));
        List<Definition> all = new ArrayList<>();
        for (Kind kind : List.of(Kind.ACTION_GROUP, Kind.TENANT, Kind.ROLE)) {
            list(plugins, kind).forEachEntry((name, body) -> {
                // The plugin comes with dozens of reserved roles for other plugins.
                boolean isBuiltIn = body.path("static").asBoolean(false)
                        || (kind == Kind.ROLE && body.path("reserved").asBoolean(false));
                if (!isBuiltIn || (kind == Kind.ROLE && usedRoles.contains(name))) {
                    all.add(new Definition(kind, name, body.asObject().remove(FLAGS)));
                }
            });
        }
        JsonNode hashes = readHashes(usersFile);
        users.forEachEntry((name, user) -> {
            String hash = hashes.path(name).path("hash").asString("");
            all.add(new Definition(
                    Kind.USER, name, user.asObject().remove(FLAGS).put("hash", hash)));
        });
        mappings.forEachEntry((name, body) ->
                all.add(new Definition(Kind.ROLE_MAPPING, name, body.asObject().remove(FLAGS))));
        return all;
    }

    private static JsonNode list(PluginApi plugins, Kind kind) {
        return plugins.get(kind, kind.path("").replaceFirst("/$", ""), null);
    }

    private static JsonNode readHashes(String file) {
        try {
            return file.isEmpty()
                    ? MissingNode.getInstance()
                    : YAMLMapper.shared().readTree(Path.of(file));
        } catch (JacksonException unreadable) { // its message would quote a hash
            throw new MigrationFailure("--users names no readable file of YAML [" + file + "]", unreadable);
        }
    }
}
