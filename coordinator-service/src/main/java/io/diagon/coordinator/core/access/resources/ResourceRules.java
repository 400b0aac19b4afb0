package io.diagon.coordinator.core.access.resources;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.RequestParts;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.script.Script;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks a resource before it is stored. A rule that would not be enforced is refused. */
public final class ResourceRules {
    private static final Pattern NAME = Pattern.compile("[^\\p{Cntrl}*?\"]{1,255}");

    /** A higher cost than 14 would hold up all other logins for seconds. */
    private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./0-9A-Za-z]{53}");

    private static final UserVariables EXAMPLE = new UserVariables(_ -> "1", _ -> true);

    private ResourceRules() {}

    /** Fails if the name or the definition is invalid, or refers to a role that {@code known} lacks. */
    public static void check(String name, Resource resource, SecuritySnapshot known) {
        if (!NAME.matcher(name).matches()) {
            throw invalid("a name has 1 to 255 characters, and none of [*?\"]");
        }
        switch (resource) {
            case Resource.User user -> {
                if (name.contains(":")) {
                    throw invalid("the name of a user has no [:], which ends it in basic authentication");
                }
                if (!BCRYPT.matcher(user.hash()).matches()) {
                    throw invalid("a user needs a password, or a bcrypt hash with a cost of at most 14");
                }
                user.opendistroSecurityRoles().forEach(role -> known.require(ResourceKind.ROLES, role));
            }
            case Resource.Role role -> {
                role.tenantPermissions()
                        .forEach(permission -> checkPatterns(EXAMPLE.inPatterns(permission.tenantPatterns())));
                check(role.clusterPermissions(), role.indexPermissions());
            }
            case Resource.ApiToken token -> check(token.clusterPermissions(), token.indexPermissions());
            case Resource.RoleMapping mapping -> {
                known.require(ResourceKind.ROLES, name);
                refuseIf(!mapping.hosts().isEmpty(), "hosts");
                checkPatterns(mapping.users());
                checkPatterns(mapping.backendRoles());
            }
            case Resource.ActionGroup group -> checkPatterns(group.allowedActions());
            case Resource.Tenant _ -> {
                if (name.equals(Tenancy.PRIVATE)
                        || !known.tenantsByAlias()
                                .getOrDefault(known.tenancy().aliasOf(name), name)
                                .equals(name)) {
                    throw invalid("another tenant has the index of [" + name + "]");
                }
            }
            case Resource.PrivateTenant _, Resource.UsedAssertion _, Resource.Compliance _, Resource.AuditFilter _ -> {}
            case AuthenticationConfig _ ->
                refuseIf(!name.equals(SecuritySnapshot.CONFIG), "a configuration with another name than config");
        }
    }

    private static void check(List<String> cluster, List<Resource.IndexPermission> indices) {
        checkPatterns(cluster);
        for (Resource.IndexPermission permission : indices) {
            checkPatterns(permission.allowedActions());
            checkPatterns(EXAMPLE.inPatterns(permission.indexPatterns()));
            refuseIf(
                    permission.indexPatterns().stream().anyMatch(pattern -> pattern.startsWith("-")),
                    "an exclusion in index_patterns");
            Stream.concat(
                            permission.fls().stream().map(field -> field.replaceFirst("^[~!]", "")),
                            permission.maskedFields().stream())
                    .forEach(field -> {
                        refuseIf(field.contains("::"), "masking by a regular expression or another algorithm");
                        refuseIf(
                                field.isEmpty()
                                        || field.contains("?")
                                        || field.contains("${")
                                        || NamePatterns.isRegex(field),
                                "field pattern " + field);
                    });
            if (!permission.dls().isBlank()) {
                refuseIf(
                        hasScript(parseQuery(
                                EXAMPLE.inQuery(permission.dls()).orElseThrow(), IndexMapping.getDefaultInstance())),
                        "a script in dls");
            }
        }
    }

    /** Parses a {@code dls} query whose variables are replaced. */
    public static Query parseQuery(String json, IndexMapping mapping) {
        return QueryParser.parse(
                Json.parseDefinition(ByteString.copyFromUtf8(json)),
                new QueryContext(new FieldCatalog(() -> List.of(mapping)), System.currentTimeMillis()));
    }

    private static boolean hasScript(Query query) {
        return RequestParts.anyMatch(query, Script.class::isInstance);
    }

    private static void checkPatterns(List<String> patterns) {
        var _ = NamePatterns.anyOf(patterns);
    }

    static void refuseIf(boolean isUsed, String feature) {
        if (isUsed) {
            throw new SearchException(ErrorCode.UNSUPPORTED_OPERATION, "[" + feature + "] is not supported");
        }
    }
}
