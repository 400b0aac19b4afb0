package io.diagon.dsl.aggregation.type;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Parses the parameter {@code order} of bucket aggregations. */
public final class BucketOrders {
    public static final MemberType<List<BucketOrder>> ORDER =
            MemberType.of("order", BucketOrders::parse, "{'_count': 'asc'}", "[{'_key': 'desc'}]");

    /** Each order computes a metric of each bucket, so more of them move their request to the worker. */
    private static final int OF_FRONT = 8;

    private BucketOrders() {}

    /** @param path {@code _key}, {@code _count}, or a value of a sub-aggregation */
    public static BucketOrder order(String path, boolean ascending) {
        return BucketOrder.newBuilder().setPath(path).setAscending(ascending).build();
    }

    private static List<BucketOrder> parse(Json value) {
        if (value.asList().size() > OF_FRONT) {
            RequestScope.current().preferWorker();
        }
        List<BucketOrder> orders = new ArrayList<>();
        for (Json element : value.asList()) {
            if (!element.isObject() || element.members().size() != 1) {
                throw element.malformed("Must specify at least one field for [order], and only one an object");
            }
            Map.Entry<String, Json> member =
                    element.members().entrySet().iterator().next();
            String path =
                    switch (member.getKey()) {
                        case "_term", "_time", "_key" -> "_key";
                        default -> member.getKey().replaceFirst("\\[([^\\[\\]]*)]$", ".$1");
                    };
            orders.add(order(path, ascending(member.getValue())));
        }
        return orders;
    }

    /** Reads {@code asc} or {@code desc}. */
    public static boolean ascending(Json direction) {
        return switch (LowerCase.of(direction.asText())) {
            case "asc" -> true;
            case "desc" -> false;
            default -> throw direction.malformed("Unknown order direction [" + direction.asText() + "]");
        };
    }
}
