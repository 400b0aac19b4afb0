package io.diagon.coordinator.core.index;

import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/** Parses and writes the JSON definition of an alias. */
public final class AliasJson {
    /** Each write through the alias carries it, and nothing counts that. */
    private static final int MAX_INDEX_ROUTING = 1024;

    private AliasJson() {}

    /** Parses the definition of one alias in {@code aliases}. */
    public static AliasMetadata parse(Json definition) {
        AliasMetadata.Builder alias = AliasMetadata.newBuilder();
        for (Map.Entry<String, Json> member : definition.asObject("alias").entrySet()) {
            if (!readMember(alias, member.getKey(), member.getValue())) {
                throw member.getValue().malformed("Unknown field [" + member.getKey() + "] in alias");
            }
        }
        return alias.build();
    }

    /** Parses the body of a request that adds one alias. It can also name the index and the alias. */
    public static AliasMetadata parsePut(Json body) {
        AliasMetadata.Builder alias = AliasMetadata.newBuilder();
        body.members().forEach((name, value) -> {
            if (!name.equals("index") && !name.equals("alias") && !readMember(alias, name, value)) {
                throw value.invalid("unknown field [" + name + "]");
            }
        });
        return alias.build();
    }

    /** Reads a member of the definition. Returns false for an unknown member. */
    public static boolean readMember(AliasMetadata.Builder alias, String name, Json value) {
        switch (name) {
            case "filter" -> {
                if (!value.isObject()) {
                    throw value.malformed("[filter] of an alias has to be an object");
                }
                if (!value.members().isEmpty()) {
                    alias.setFilter(value.toBytes());
                }
            }
            case "routing" -> {
                // index_routing and search_routing override it, whichever comes first.
                if (alias.getIndexRouting().isEmpty()) {
                    alias.setIndexRouting(value.asText());
                }
                if (alias.getSearchRouting().isEmpty()) {
                    alias.setSearchRouting(value.asText());
                }
            }
            case "index_routing", "indexRouting", "index-routing" -> alias.setIndexRouting(value.asText());
            case "search_routing", "searchRouting", "search-routing" -> alias.setSearchRouting(value.asText());
            case "is_write_index" -> {
                if (!value.isNull()) {
                    alias.setIsWriteIndex(value.asBoolean());
                }
            }
            case "is_hidden" -> {
                if (!value.isNull()) {
                    alias.setIsHidden(value.asBoolean());
                }
            }
            default -> {
                return false;
            }
        }
        if (alias.getIndexRouting().length() > MAX_INDEX_ROUTING) {
            throw value.invalid("the index routing of an alias has more than [" + MAX_INDEX_ROUTING + "] characters");
        }
        return true;
    }

    /** Writes the member {@code aliases}, sorted by name. */
    public static void writeAll(Map<String, AliasMetadata> aliases, JsonGenerator json) {
        json.writeObjectPropertyStart("aliases");
        new TreeMap<>(aliases).forEach((name, alias) -> write(name, alias, json));
        json.writeEndObject();
    }

    private static void write(String name, AliasMetadata alias, JsonGenerator json) {
        json.writeObjectPropertyStart(name);
        if (!alias.getFilter().isEmpty()) {
            RawJson.write(json.writeName("filter"), alias.getFilter());
        }
        JsonMembers.writeIfAny(json, "index_routing", alias.getIndexRouting());
        JsonMembers.writeIfAny(json, "search_routing", alias.getSearchRouting());
        if (alias.hasIsWriteIndex()) {
            json.writeBooleanProperty("is_write_index", alias.getIsWriteIndex());
        }
        if (alias.hasIsHidden()) {
            json.writeBooleanProperty("is_hidden", alias.getIsHidden());
        }
        json.writeEndObject();
    }

    /** Throws if the filter is not a valid query. Otherwise every search of the alias would fail. */
    public static void checkFilter(String alias, AliasMetadata metadata, IndexMapping mapping) {
        if (metadata.getFilter().isEmpty()) {
            return;
        }
        QueryContext context = new QueryContext(new FieldCatalog(() -> List.of(mapping)), System.currentTimeMillis());
        try {
            QueryParser.parse(Json.parseDefinition(metadata.getFilter()), context);
        } catch (SearchException failure) {
            throw SearchException.invalid("failed to parse filter for alias [" + alias + "]", failure);
        }
    }
}
