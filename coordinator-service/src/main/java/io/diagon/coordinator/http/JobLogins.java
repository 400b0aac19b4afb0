package io.diagon.coordinator.http;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.worker.ForwardedUser;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Optional;

/** Lets a job act with the present permissions of the user who has stored it. Thread-safe. */
public final class JobLogins {
    private final Secrets secrets;
    private final Optional<RestSecurity> security;

    public JobLogins(Secrets secrets, Optional<RestSecurity> security) {
        this.secrets = secrets;
        this.security = security;
    }

    /** The purpose with which a job seals the {@link Identity#origin} of its user. So the seal fits no other job. */
    public static String purpose(String job, Json definition) {
        return job + Hashing.sha256().hashBytes(definition.toBytes().toByteArray());
    }

    /**
     * Fails with {@code FORBIDDEN} if the user is gone. A job from a time without security, or from another cluster,
     * has no user.
     *
     * @param path of the job, for the audit log
     */
    public Access accessOf(String purpose, String sealed, String path) {
        if (security.isEmpty()) {
            return Access.UNRESTRICTED;
        }
        ByteString login = secrets.open(purpose, sealed)
                .filter(_ -> Secrets.isSealed(sealed))
                .orElseThrow(JobLogins::userIsGone);
        HttpRequest logged = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, path + "/_execute");
        try {
            return security.get()
                    .forwarded(logged, ForwardedUser.parseFrom(login), "")
                    .authorize(Action.ACCOUNT);
        } catch (InvalidProtocolBufferException damaged) {
            throw userIsGone();
        } catch (SearchException refused) {
            throw refused.code() == ErrorCode.UNAUTHENTICATED ? userIsGone() : refused;
        }
    }

    private static SearchException userIsGone() {
        return new SearchException(ErrorCode.FORBIDDEN, "the user of the job is gone, so store the job again");
    }
}
