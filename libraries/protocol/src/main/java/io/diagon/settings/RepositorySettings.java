package io.diagon.settings;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.snapshot.Repository;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The settings of snapshot repositories. Credentials are no settings: data nodes take them from their environment. */
public final class RepositorySettings {
    public static final Setting<Boolean> READONLY = Setting.fixed("readonly", "false", ValueType.bool());
    /** For each data node; 0 and -1: no limit. */
    public static final Setting<Long> SNAPSHOT_RATE =
            Setting.fixed("max_snapshot_bytes_per_sec", "40mb", ValueType.size("-1"));

    public static final Setting<Long> RESTORE_RATE =
            Setting.fixed("max_restore_bytes_per_sec", "0", ValueType.size("-1"));
    /** Whether metadata blobs are compressed. Segments are compressed by the engine. */
    public static final Setting<Boolean> COMPRESS = Setting.fixed("compress", "false", ValueType.bool());

    public static final Setting<String> LOCATION = text("location");

    public static final Setting<String> BUCKET = text("bucket");
    public static final Setting<String> CONTAINER = text("container");
    public static final Setting<String> BASE_PATH = text("base_path");
    public static final Setting<String> ENDPOINT = text("endpoint");
    public static final Setting<String> REGION = text("region");
    public static final Setting<String> STORAGE_CLASS = text("storage_class");
    public static final Setting<String> KMS_KEY = text("server_side_encryption_kms_key_id");
    /** Applies to an endpoint without a scheme. */
    public static final Setting<String> PROTOCOL =
            Setting.fixed("protocol", "https", ValueType.choice("http", "https"));

    public static final Setting<Boolean> PATH_STYLE = Setting.fixed("path_style_access", "false", ValueType.bool());
    /** The same as the type {@code AES256}. */
    public static final Setting<Boolean> ENCRYPTION =
            Setting.fixed("server_side_encryption", "false", ValueType.bool());

    public static final Setting<String> ENCRYPTION_TYPE = Setting.fixed(
            "server_side_encryption_type", "bucket_default", ValueType.choice("bucket_default", "AES256", "aws:kms"));
    /** The size of the parts of an upload. */
    public static final Setting<Long> PART_BYTES = Setting.fixed("buffer_size", "256mb", ValueType.size("5mb"));

    public static final Setting<Integer> MAX_RETRIES = Setting.fixed("max_retries", "8", ValueType.integer(0, 100));
    public static final Setting<Duration> READ_TIMEOUT = Setting.fixed("read_timeout", "50s", ValueType.duration("1s"));

    /** A data node has one set of credentials for each type. */
    private static final Setting<String> CLIENT = Setting.fixed("client", "default", ValueType.choice("default"));

    /** Every change of a snapshot records all repositories. */
    private static final int MAX_BYTES = 4096;

    private static final List<Setting<?>> COMMON = List.of(READONLY, SNAPSHOT_RATE, RESTORE_RATE, COMPRESS);
    /** The first setting of a type is required. */
    private static final Map<String, List<Setting<?>>> BY_TYPE = Map.of(
            "fs",
            List.of(LOCATION),
            "s3",
            List.of(
                    BUCKET,
                    BASE_PATH,
                    ENDPOINT,
                    REGION,
                    STORAGE_CLASS,
                    KMS_KEY,
                    PROTOCOL,
                    PATH_STYLE,
                    ENCRYPTION,
                    ENCRYPTION_TYPE,
                    PART_BYTES,
                    MAX_RETRIES,
                    READ_TIMEOUT),
            "azure",
            List.of(CONTAINER, BASE_PATH, CLIENT, MAX_RETRIES, READ_TIMEOUT),
            "gcs",
            List.of(BUCKET, BASE_PATH, CLIENT, MAX_RETRIES, READ_TIMEOUT));

    private RepositorySettings() {}

    private static Setting<String> text(String name) {
        return Setting.fixed(name, "", ValueType.text());
    }

    /** Whether an optional module has the client of this type. Version 1.0 knows no such type. */
    public static boolean needsModule(Repository repository) {
        return !List.of("fs", "s3").contains(repository.getType());
    }

    /** The start of the names of all objects in a directory below the base path. It is empty, or ends with a slash. */
    public static String prefix(Map<String, String> settings, String directory) {
        return (BASE_PATH.in(settings) + "/" + directory + "/")
                .replaceAll("/+", "/")
                .replaceFirst("^/", "");
    }

    /** Validates the type and the settings, and rejects unknown ones. It does not access the storage. */
    public static void check(Repository repository) {
        List<Setting<?>> own = BY_TYPE.get(repository.getType());
        if (own == null) {
            throw invalid(repository, "repository type [" + repository.getType() + "] does not exist");
        }
        if (repository.getSerializedSize() > MAX_BYTES) {
            throw invalid(repository, "its settings have more than [" + MAX_BYTES + "] bytes");
        }
        if (repository.getSettingsOrDefault(own.getFirst().name(), "").isEmpty()) {
            throw invalid(repository, "missing " + own.getFirst().name());
        }
        repository
                .getSettingsMap()
                .forEach((name, value) -> Stream.concat(own.stream(), COMMON.stream())
                        .filter(setting -> setting.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> invalid(repository, "unknown setting [" + name + "]"))
                        .parse(value));
    }

    /** Creates an INVALID_REPOSITORY error whose reason starts with the name of the repository. */
    public static SearchException invalid(Repository repository, String reason) {
        return new SearchException(ErrorCode.INVALID_REPOSITORY, "[" + repository.getName() + "] " + reason);
    }
}
