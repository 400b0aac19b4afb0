package io.diagon.coordinator.core.notifications;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Resource;
import io.diagon.settings.AlertingSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Stores channels as objects of the cluster state. Their addresses are sealed. Thread-safe. */
public final class Channels {
    public static final String KIND = "channels";
    private static final String DETAILS = "details";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final IndexCommands commands;
    private final Secrets secrets;

    public Channels(IndexCommands commands, Secrets secrets) {
        this.commands = commands;
        this.secrets = secrets;
    }

    /**
     * A stored channel.
     *
     * @param channel its details are empty if this cluster lacks their key
     * @param backendRoles of its creator
     */
    public record Stored(
            String id,
            long revision,
            long createdMillis,
            long updatedMillis,
            List<String> backendRoles,
            Channel channel) {}

    /** Returns the id by which a monitor or a policy names a channel. Fails if no channel can have it. */
    public static String reference(Json id, String place) {
        if (id.asText().isEmpty() || id.asText().length() > ResourceType.MAX_ID_LENGTH) {
            throw id.invalid("[" + place + "] must have 1 to " + ResourceType.MAX_ID_LENGTH + " characters");
        }
        return id.asText();
    }

    /** In the order of their ids. */
    public List<Stored> visibleTo(Access access) {
        return commands.state().objects().values(KIND, Resource.class).stream()
                .map(this::read)
                .filter(stored -> isVisible(stored.backendRoles, access))
                .toList();
    }

    /** Whether the user may read, change and use a channel whose creator has these roles. */
    public boolean isVisible(List<String> backendRoles, Access access) {
        return !AlertingSettings.FILTERS_CHANNELS.in(commands.state().settings())
                || access.sharesBackendRole(backendRoles);
    }

    /** Checks a channel that a job names. It may be created later, unless backend roles decide who may use it. */
    public void checkUse(String id, Access access) {
        Optional<Stored> found = find(id);
        if (!isVisible(found.map(Stored::backendRoles).orElse(List.of()), access)) {
            throw new SearchException(ErrorCode.FORBIDDEN, "the user shares no backend role with channel [" + id + "]");
        }
        if (found.filter(stored -> !stored.channel().type().isReceiver()).isPresent()) {
            throw SearchException.invalid("[destination_id] is no channel [" + id + "]");
        }
    }

    /** Reads the local cluster state. */
    public Optional<Stored> find(String id) {
        return Optional.ofNullable(commands.state().objects().value(KIND, id, Resource.class))
                .map(this::read);
    }

    /** Fails with {@code RESOURCE_NOT_FOUND} if the channel is missing or hidden. */
    public Stored get(String id, Access access) {
        return find(id).filter(stored -> isVisible(stored.backendRoles, access))
                .orElseThrow(() ->
                        new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "NotificationConfig " + id + " not found"));
    }

    private Stored read(Resource resource) {
        RequestScope.current().requireWorker();
        Json json = Json.parse(resource.getDefinition());
        Json details = secrets.open(KIND, json.required(DETAILS).asText())
                .map(Json::parse)
                .orElse(Json.EMPTY_OBJECT);
        return new Stored(
                resource.getName(),
                resource.getRevision(),
                json.required("created_time_ms").asLong(),
                json.required("last_updated_time_ms").asLong(),
                json.required("backend_roles").asTexts(),
                new Channel(
                        json.required("name").asText(),
                        json.required("description").asText(),
                        Channel.Type.of(json.required("config_type")),
                        json.required("is_enabled").asBoolean(),
                        details));
    }

    /** Fails with {@code VERSION_CONFLICT} unless the stored channel has the revision; 0: there must be none. */
    public void put(Stored next) {
        Channel channel = next.channel;
        Json definition = channel.toJson()
                .with(channel.type().label(), null)
                .with(DETAILS, Json.of(secrets.seal(KIND, channel.details().toBytes())))
                .with("created_time_ms", Json.of(next.createdMillis))
                .with("last_updated_time_ms", Json.of(next.updatedMillis))
                .with(
                        "backend_roles",
                        Json.array(next.backendRoles.stream().map(Json::of).toList()));
        store(next, definition.toBytes());
    }

    /** Fails with {@code VERSION_CONFLICT} if the channel has changed since it was read. */
    public void delete(Stored stored) {
        store(stored, ByteString.EMPTY);
    }

    private void store(Stored stored, ByteString definition) {
        Resource.Builder resource = Resource.newBuilder()
                .setKind(KIND)
                .setName(stored.id)
                .setRevision(stored.revision)
                .setDefinition(definition);
        commands.execute(ClusterCommand.newBuilder().setPutResource(resource), TIMEOUT);
    }
}
