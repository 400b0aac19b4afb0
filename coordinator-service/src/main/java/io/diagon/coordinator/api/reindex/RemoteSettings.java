package io.diagon.coordinator.api.reindex;

import io.diagon.client.Tls;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.text.LowerCase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The clusters that {@code _reindex} may read. The settings have OpenSearch's names. Only the operator of a coordinator
 * sets them, because each allowed host gets requests from inside the network of the cluster.
 *
 * @param allowlist patterns of {@code host:port}
 * @param authorities files in PEM; none: those of the Java runtime
 */
record RemoteSettings(List<String> allowlist, List<Path> authorities, boolean verifiesCertificates) {
    static RemoteSettings of(Environment environment) {
        Binder binder = Binder.get(environment);
        List<String> allowlist = Stream.of("reindex.remote.allowlist", "reindex.remote.whitelist")
                .flatMap(name -> list(binder, name))
                .map(LowerCase::of)
                .toList();
        if (allowlist.stream().anyMatch(pattern -> pattern.matches("\\*+(:[*\\d]+)?"))) {
            throw new IllegalArgumentException("[reindex.remote.allowlist] must not allow every host " + allowlist);
        }
        String mode = binder.bind("reindex.ssl.verification-mode", String.class).orElse("full");
        if (!List.of("full", "none").contains(mode)) {
            throw new IllegalArgumentException("[reindex.ssl.verification_mode] must be full or none [" + mode + "]");
        }
        return new RemoteSettings(
                allowlist,
                list(binder, "reindex.ssl.certificate-authorities")
                        .map(Path::of)
                        .toList(),
                "full".equals(mode));
    }

    private static Stream<String> list(Binder binder, String name) {
        return binder.bind(name, Bindable.listOf(String.class)).orElseGet(List::of).stream();
    }

    void checkAllowed(String hostAndPort) {
        if (allowlist.stream().noneMatch(pattern -> Wildcards.matches(pattern, LowerCase.of(hostAndPort)))) {
            throw SearchException.invalid("[" + hostAndPort + "] not allowlisted in reindex.remote.allowlist");
        }
    }

    /** Reads the files each time, so a new authority needs no restart. */
    SSLContext tls() {
        try {
            return verifiesCertificates ? Tls.trusting(authorities) : Tls.unverified();
        } catch (IOException unreadable) {
            throw new SearchException(
                    ErrorCode.SETTINGS,
                    "[reindex.ssl.certificate_authorities] cannot be read " + authorities,
                    unreadable);
        }
    }
}
