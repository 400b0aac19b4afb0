package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import com.maxmind.db.CHMCache;
import com.maxmind.db.DatabaseRecord;
import com.maxmind.db.Reader;
import io.diagon.error.ErrorCode;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.script.sandbox.Sandbox;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code geoip} processor. A missing database fails the documents that need it, not the pipeline: applications
 * install their pipelines at their start, and the operator may add the file later. Thread-safe.
 */
final class GeoIp {

    private static final List<String> DEFAULTS = List.of(
            "continent_name",
            "country_name",
            "country_iso_code",
            "region_iso_code",
            "region_name",
            "city_name",
            "location",
            "asn",
            "organization_name");
    private static final List<String> OTHERS = List.of("ip", "network", "timezone");

    private record Database(Reader reader, FileTime modified) {}

    private final @Nullable Path directory;
    private final Map<String, Database> databases = new ConcurrentHashMap<>();

    GeoIp(@Nullable Path directory) {
        this.directory = directory;
    }

    Operation parse(ProcessorOptions options) {
        Field field = Field.of(options);
        FieldPath target = FieldPath.parse(options.text("target_field", "geoip"));
        String file = options.text("database_file", "GeoLite2-City.mmdb");
        if (!file.matches("\\w[\\w.-]*\\.mmdb")) {
            throw options.error("database_file", "database file [" + file + "] doesn't exist");
        }
        List<String> properties = options.texts("properties", List.of()).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        for (String property : properties) {
            if (!DEFAULTS.contains(property) && !OTHERS.contains(property)) {
                throw options.error("properties", "illegal property value [" + property + "]");
            }
        }
        boolean firstOnly = options.flag("first_only", true);
        return field.onValue("cannot extract geoip information.", (document, value) -> {
            List<@Nullable Object> places = new ArrayList<>();
            for (Object address : value instanceof List<?> list ? list : List.of(value)) {
                if (!(address instanceof String text)) {
                    throw invalid("field [" + field.name() + "] should contain only string or array of strings");
                }
                Sandbox.checkDeadline();
                places.add(find(file, text, properties));
            }
            places.stream()
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(first -> document.set(target, firstOnly || value instanceof String ? first : places));
        });
    }

    /** @param properties empty: the default ones of the database */
    private @Nullable Map<String, Object> find(String file, String text, List<String> properties) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(text);
        if (address == null) {
            throw invalid("'" + text + "' is not an IP string literal.");
        }
        DatabaseRecord<?> found;
        try {
            found = open(file).getRecord(address, Map.class);
        } catch (IOException unreadable) {
            throw Errors.causedBy(
                    "database file [" + file + "] can not be read from [diagon.ingest.geoip-directory]",
                    ErrorCode.ILLEGAL_ARGUMENT,
                    unreadable);
        }
        Object data = found.data();
        Map<String, Object> place = new LinkedHashMap<>();
        for (String property : !properties.isEmpty()
                ? properties
                : at(data, "autonomous_system_number") == null
                        ? DEFAULTS
                        : List.of("ip", "asn", "organization_name", "network")) {
            Object value =
                    switch (property) {
                        case "ip" -> NetUtil.toAddressString(address);
                        case "network" -> found.network().toString();
                        default -> property(data, property);
                    };
            if (data != null && value != null) {
                place.put(property, value);
            }
        }
        return place.isEmpty() ? null : place;
    }

    private static @Nullable Object property(@Nullable Object data, String name) {
        Object region =
                at(data, "subdivisions") instanceof List<?> regions && !regions.isEmpty() ? regions.getLast() : null;
        Object country = at(data, "country", "iso_code");
        return switch (name) {
            case "continent_name" -> at(data, "continent", "names", "en");
            case "country_name" -> at(data, "country", "names", "en");
            case "country_iso_code" -> country;
            case "region_iso_code" ->
                country != null && at(region, "iso_code") instanceof String code ? country + "-" + code : null;
            case "region_name" -> at(region, "names", "en");
            case "city_name" -> at(data, "city", "names", "en");
            case "timezone" -> at(data, "location", "time_zone");
            case "location" ->
                at(data, "location", "latitude") instanceof Number latitude
                                && at(data, "location", "longitude") instanceof Number longitude
                        ? new TreeMap<>(Map.of("lat", latitude, "lon", longitude))
                        : null;
            case "asn" -> at(data, "autonomous_system_number");
            default -> at(data, "autonomous_system_organization");
        };
    }

    private static @Nullable Object at(@Nullable Object data, String... path) {
        Object value = data;
        for (String name : path) {
            value = value instanceof Map<?, ?> members ? members.get(name) : null;
        }
        return value;
    }

    /** The file is mapped, so an update must replace it by a rename. The garbage collector unmaps the old one. */
    private Reader open(String name) throws IOException {
        if (directory == null) {
            throw new IOException("the setting is missing");
        }
        Path file = directory.resolve(name);
        FileTime modified = Files.getLastModifiedTime(file);
        Database database = databases.get(name);
        if (database == null || !database.modified.equals(modified)) {
            database = new Database(new Reader(file.toFile(), new CHMCache()), modified);
            databases.put(name, database);
        }
        return database.reader;
    }
}
