package io.diagon.script.painless;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * The methods that a script may name in a reference such as {@code String::length}. Painless links references at run
 * time, so {@link CallGuards} can not check their calls. Only methods whose work and result are at most linear in their
 * arguments are listed. Lambdas can call all others.
 */
final class MethodReferences {
    private static final Set<String> SCALAR_TYPES =
            Set.of("Math", "StrictMath", "Boolean", "Byte", "Short", "Character", "Integer", "Long", "Float", "Double");
    private static final Pattern CONTAINER_TYPES =
            Pattern.compile("(Array|Linked)List|ArrayDeque|(Hash|LinkedHash|Tree)(Set|Map)|StringBuilder");

    /** The cost of these does not depend on what their receiver contains. */
    private static final Pattern OF_ANY_RECEIVER =
            Pattern.compile("add|get|containsKey|equals|equalsIgnoreCase|startsWith|endsWith|size|length|isEmpty");

    /**
     * These may visit their receiver, so it has to be an argument, whose size the call that takes the reference has
     * checked.
     */
    private static final Pattern OF_CHECKED_RECEIVER = Pattern.compile(
            "(get|is|compare)[A-Z]\\w*|[a-z]+Value|compare|valueOf|toString|hashCode|toLowerCase|toUpperCase|"
                    + "trim|nonNull"
                    + "|min|max|abs|negate|subtract|stream|keySet|values|entrySet|toInstant|toEpochMilli|toLocalDate");

    private MethodReferences() {}

    /**
     * @param owner the part before {@code ::}
     * @param isType whether the owner is a type; otherwise it is a variable
     */
    static boolean isBounded(String owner, boolean isType, String method) {
        if (owner.equals("this") || OF_ANY_RECEIVER.matcher(method).matches()) {
            return true;
        }
        if (method.equals("new")) {
            return CONTAINER_TYPES.matcher(owner).matches();
        }
        return isType
                && (SCALAR_TYPES.contains(owner)
                        || OF_CHECKED_RECEIVER.matcher(method).matches());
    }
}
