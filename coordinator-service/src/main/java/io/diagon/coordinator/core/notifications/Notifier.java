package io.diagon.coordinator.core.notifications;

import com.google.common.base.Throwables;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.jobs.Notification;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import javax.net.ssl.SSLException;
import reactor.netty.resources.LoopResources;

/**
 * Makes one attempt to send a message. Its errors have no URL and nothing that the receiver has written. Thread-safe.
 */
public final class Notifier {
    static final Duration CONNECT_TIME = Duration.ofSeconds(5);
    static final Duration SEND_TIME = Duration.ofSeconds(20);
    /** The status that OpenSearch reports for a message that went to no webhook. */
    private static final int SENT = 200;

    /** The status that OpenSearch reports for a channel that is not enabled. */
    public static final int MUTED = 423;

    private final Channels channels;
    private final ClusterStateWatcher watcher;
    private final Webhooks webhooks;
    private final Mails mails;
    private final AwsChannels aws;

    public Notifier(
            Channels channels, ClusterStateWatcher watcher, LoopResources loops, SmtpLogins logins, AwsChannels aws) {
        this.aws = aws;
        this.channels = channels;
        this.watcher = watcher;
        this.webhooks = new Webhooks(loops);
        this.mails = new Mails(logins);
    }

    /**
     * Blocks until the receiver has accepted the message, and returns its status, or {@link #MUTED}.
     *
     * @param channelId is ignored if the message has a destination
     * @param key lets the receiver recognize a repeat
     * @throws SearchException if the receiver may not have the message
     */
    public int send(String channelId, Notification message, String key) {
        RequestScope.current().requireWorker();
        Channel channel = message.getDestination().isEmpty()
                ? stored(channelId)
                : Channel.parse(Json.parse(message.getDestination()));
        if (!channel.type().isReceiver()) {
            throw SearchException.invalid("the configuration is no channel [" + channelId + "]");
        }
        if (!channel.isEnabled()) {
            return MUTED;
        }
        RequestScope.current().beforeChange();
        if (channel.type() == Channel.Type.SNS) {
            aws.publish(channel, message, key);
            return SENT;
        }
        DeniedHosts hosts = new DeniedHosts(watcher.current());
        try {
            return channel.type() == Channel.Type.EMAIL
                    ? mail(channel, message, key, hosts)
                    : webhooks.send(channel, message, key, hosts);
        } catch (IOException failure) {
            throw failed(describe(failure));
        }
    }

    private int mail(Channel channel, Notification message, String key, DeniedHosts hosts) throws IOException {
        Channel account = stored(channel.usedIds().getFirst());
        Set<String> recipients = new LinkedHashSet<>(channel.recipients());
        channel.groupIds().forEach(id -> recipients.addAll(stored(id).recipients()));
        if (!account.type().isAccount() || recipients.isEmpty()) {
            throw SearchException.invalid("the channel lacks an account or recipients");
        }
        if (account.type() == Channel.Type.SES_ACCOUNT) {
            aws.mail(account, recipients, message, key);
        } else {
            mails.send(account, recipients, message, key, hosts);
        }
        return SENT;
    }

    private Channel stored(String id) {
        Channel channel = channels.get(id, Access.UNRESTRICTED).channel();
        if (channel.details().members().isEmpty()) {
            throw SearchException.invalid("this cluster lacks the key of the channel, so store it again [" + id + "]");
        }
        return channel;
    }

    private static String describe(IOException failure) {
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            switch (cause) {
                case UnknownHostException _ -> {
                    return "the host is unknown";
                }
                case ConnectException _, NoRouteToHostException _ -> {
                    return "the receiver accepts no connection";
                }
                case SSLException _ -> {
                    return "the TLS handshake has failed";
                }
                case FileSystemException _ -> {
                    return "the password file cannot be read";
                }
                default -> {}
            }
        }
        return "the receiver has not answered properly within [" + SEND_TIME.toSeconds() + "s]";
    }

    /** Whether the receiver has called this message malformed, and may well accept others. */
    public static boolean isRefusal(SearchException failure) {
        return failure.code() == ErrorCode.VALIDATION;
    }

    static SearchException failed(String reason) {
        return new SearchException(ErrorCode.CONNECT_TRANSPORT, reason);
    }
}
