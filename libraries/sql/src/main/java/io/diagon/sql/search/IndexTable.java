package io.diagon.sql.search;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.diagon.cluster.FeatureLevels;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.index.StoredSource;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FieldRestriction;
import io.diagon.protocol.search.Highlight;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.Setting;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.value.RelTypes;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptAbstractTable;
import org.jspecify.annotations.Nullable;

/** The indices of one expression as a table. It belongs to one query. */
public final class IndexTable extends RelOptAbstractTable {
    /**
     * The coordinator needs about four times the size of the tables to merge them, and other requests need memory too.
     */
    private static final int PAGES_IN_THE_LIMIT = 6;

    private static final long MAX_PAGE_BYTES = 64 << 20;
    private static final long MIN_SHARD_BYTES = 64 << 10;

    static final int MAX_CACHED_FIELDS = 20_000;

    /** By the identity of a mapping. A change of the mapping and the view of a restricted user are other objects. */
    private static final LoadingCache<IndexMapping, List<Field>> FIELDS = CacheBuilder.newBuilder()
            .weakKeys()
            .maximumWeight(MAX_CACHED_FIELDS)
            .<IndexMapping, List<Field>>weigher((_, fields) -> fields.size() + 1)
            .build(CacheLoader.from(mapping -> merge(List.of(mapping))));

    private final Cluster cluster;
    private final List<IndexMetadata> indices;
    private final List<Field> fields;
    private final List<Query> filters;
    final Highlight highlight;
    private final Map<String, Boolean> completeTwins = new TreeMap<>();
    private long documents = -1;

    @SuppressWarnings("NullAway") // a table has no schema, and getRelOptSchema may return null
    private IndexTable(
            Cluster cluster,
            String expression,
            List<IndexMetadata> indices,
            List<Field> fields,
            List<Query> filters,
            Highlight highlight) {
        super(
                null,
                expression,
                RelTypes.FACTORY.createStructType(
                        fields.stream().map(field -> RelTypes.of(field.type())).toList(),
                        fields.stream().map(Field::name).toList()));
        this.cluster = cluster;
        this.indices = indices;
        this.fields = fields;
        this.filters = filters;
        this.highlight = highlight;
    }

    /** @param filter a query of the DSL that all rows match; null: none */
    public static IndexTable of(Cluster cluster, String expression, @Nullable Json filter, Highlight highlight) {
        List<IndexMetadata> indices = cluster.resolve(expression);
        if (indices.isEmpty()) {
            throw SearchException.noSuchIndex(expression);
        }
        List<Field> fields = Stream.concat(fieldsOf(indices).stream(), Field.OF_HITS.stream())
                .toList();
        return new IndexTable(
                cluster,
                expression,
                indices,
                fields,
                filter == null ? List.of() : List.of(cluster.parseQuery(expression, filter)),
                highlight);
    }

    /**
     * The columns of {@code *} have the order of a copied {@link HashMap}, as in OpenSearch. The others follow by name.
     */
    public static List<Field> fieldsOf(List<IndexMetadata> indices) {
        List<IndexMapping> mappings =
                indices.stream().map(IndexMetadata::getMapping).distinct().toList();
        return mappings.size() == 1 ? FIELDS.getUnchecked(mappings.getFirst()) : merge(mappings);
    }

    private static List<Field> merge(List<IndexMapping> mappings) {
        Map<String, Field> all = new TreeMap<>();
        mappings.forEach(mapping -> {
            Map<String, List<String>> copyTargets = new HashMap<>();
            Map<String, String> aliases = new HashMap<>();
            FieldCatalog.forEachField(mapping, (name, field) -> {
                field.getCopyToList()
                        .forEach(target -> copyTargets
                                .computeIfAbsent(target, _ -> new ArrayList<>(List.of(target)))
                                .add(name));
                if (field.getType() == FieldType.ALIAS) {
                    aliases.put(name, field.getAliasPath());
                }
            });
            Map<String, Field> own = new HashMap<>();
            addFields("", mapping.getPropertiesList(), false, copyTargets, own);
            own.replaceAll((_, field) -> isInSource(mapping, field.path()) ? field : field.withoutSource());
            aliases.forEach((alias, target) -> own.compute(
                    alias, (_, _) -> own.containsKey(target) ? own.get(target).asAlias(alias) : null));
            own.forEach((name, field) -> all.merge(name, field, Field::merge));
        });
        Map<String, Field> inStar = new HashMap<>();
        all.values().stream().filter(Field::isInStar).forEach(field -> inStar.put(field.name(), field));
        return Stream.concat(
                        new HashMap<>(inStar).values().stream(),
                        all.values().stream().filter(field -> !field.isInStar()))
                .toList();
    }

    /** A filter that names an object applies to all its members. */
    private static boolean isInSource(IndexMapping mapping, String path) {
        Predicate<String> covers =
                pattern -> Wildcards.matches(pattern, path) || Wildcards.matches(pattern + ".*", path);
        List<String> includes = mapping.getSourceFilter().getIncludesList();
        return StoredSource.isEnabled(mapping)
                && mapping.getSourceFilter().getExcludesList().stream().noneMatch(covers)
                && (includes.isEmpty()
                        || includes.stream().anyMatch(covers.or(pattern -> pattern.startsWith(path + "."))));
    }

    private static void addFields(
            String prefix,
            List<FieldMapping> mappings,
            boolean isNested,
            Map<String, List<String>> copyTargets,
            Map<String, Field> fields) {
        for (FieldMapping mapping : mappings) {
            String name = prefix + mapping.getName();
            fields.put(name, Field.of(name, name, mapping, isNested, copyTargets.getOrDefault(name, List.of())));
            for (FieldMapping multiField : mapping.getFieldsList()) {
                fields.put(
                        name + "." + multiField.getName(),
                        Field.of(
                                name + "." + multiField.getName(),
                                name,
                                isNested ? multiField : asNumber(multiField),
                                isNested,
                                copyTargets.getOrDefault(name, List.of(name))));
            }
            addFields(
                    name + ".",
                    mapping.getPropertiesList(),
                    isNested || mapping.getType() == FieldType.NESTED,
                    copyTargets,
                    fields);
        }
    }

    /** Such a multi-field has a number that the index computes from the text of its parent. */
    private static FieldMapping asNumber(FieldMapping multiField) {
        boolean isComputed = multiField.getType() == FieldType.TOKEN_COUNT
                && (!multiField.hasDocValues() || multiField.getDocValues());
        return isComputed ? multiField.toBuilder().setType(FieldType.INTEGER).build() : multiField;
    }

    /** In the order of the columns: the mapped fields, and then the metadata fields of hits. */
    public List<Field> fields() {
        return fields;
    }

    Cluster cluster() {
        return cluster;
    }

    /** The same field may have another format in each index. An index that a rollover adds is like the last one. */
    SourceReader sourceReader(String index) {
        return SourceReader.of(indices.stream()
                .filter(each -> each.getName().equals(index))
                .findFirst()
                .orElse(indices.getLast())
                .getMapping());
    }

    /** Returns the times that the text means in the formats of the date field. */
    public Set<Instant> readDate(String field, String text) {
        Set<Instant> times = new HashSet<>();
        for (IndexMetadata index : indices) {
            FieldCatalog.forEachField(index.getMapping(), (name, mapping) -> {
                if (name.equals(field)
                        && (mapping.getType() == FieldType.DATE || mapping.getType() == FieldType.DATE_NANOS)) {
                    Optional.ofNullable(FieldCatalog.dateFormat(mapping, "").parse(text, ZoneOffset.UTC, false))
                            .ifPresent(times::add);
                }
            });
        }
        return times;
    }

    /** The search for all rows. */
    public Search search(Pushdown pushdown) {
        return new Search(this, pushdown, filters, List.of(), List.of(), Integer.MAX_VALUE);
    }

    /** The least value of a limit among the indices. */
    int limit(Setting<Integer> setting) {
        return indices.stream()
                .mapToInt(index -> setting.in(index.getSettingsMap()))
                .min()
                .orElseThrow();
    }

    int shards() {
        return indices.stream().mapToInt(IndexMetadata::getNumberOfShards).sum();
    }

    /** False while a data node may have version 1.0, which neither sorts groups nor finds their first rows. */
    boolean isUpgraded() {
        return cluster.state().featureLevel() >= FeatureLevels.VERSION_1_1;
    }

    /** Whether one of the values may be the hash that the user sees for a masked text. */
    boolean mayHaveMasked(Collection<Object> values) {
        int digits = FieldRestriction.Hash.HASH_DIGITS_VALUE;
        return values.stream().anyMatch(value -> value instanceof String text && text.length() == digits)
                && cluster.mayMaskTexts(getName(), indices);
    }

    /** The limit of the tables in one response. */
    long maxBytesOfAShard() {
        long limit = ClusterSettings.REQUEST_MEMORY
                .in(cluster.state().settings())
                .of(Runtime.getRuntime().maxMemory());
        return Math.max(MIN_SHARD_BYTES, Math.min(MAX_PAGE_BYTES, limit / PAGES_IN_THE_LIMIT) / shards());
    }

    /** Whether the engine has all values of the column. A twin lacks those of the source above {@code ignore_above}. */
    boolean hasCompleteTwin(Field field, Pushdown pushdown) {
        return !field.twin().isEmpty()
                && (field.origin().hasDocValues()
                        || completeTwins.computeIfAbsent(
                                field.twin(), twin -> pushdown == Pushdown.ALL || isComplete(twin)));
    }

    /** The plan relies on these twins, so each search checks them. */
    List<String> twinsToCheck() {
        return completeTwins.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isComplete(String twin) {
        SearchBody.Builder body = search(Pushdown.NONE).body(false);
        body.getShardBuilder().addCompleteFields(twin);
        try {
            cluster.search(getName(), body.build(), false);
            return true;
        } catch (SearchException failure) {
            Pushdown.rethrowUnlessRefusal(failure);
            return false;
        }
    }

    /** Calcite asks for it to order joins. */
    @Override
    public double getRowCount() {
        if (documents < 0) {
            documents = cluster.search(getName(), search(Pushdown.NONE).countBody(), false)
                    .total();
        }
        return (double) Math.max(1, documents);
    }
}
