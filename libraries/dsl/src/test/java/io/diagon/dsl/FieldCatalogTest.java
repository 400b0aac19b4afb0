package io.diagon.dsl;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.List;
import org.junit.jupiter.api.Test;

class FieldCatalogTest {
    @Test
    void aFieldHasTheTypeOfItsFirstMappingHoweverOftenItIsAsked() {
        IndexMapping.Builder first = IndexMapping.newBuilder();
        first.addPropertiesBuilder()
                .setName("a")
                .setType(FieldType.OBJECT)
                .addPropertiesBuilder()
                .setName("b.c")
                .setType(FieldType.TEXT)
                .addFieldsBuilder()
                .setName("d")
                .setType(FieldType.KEYWORD);
        IndexMapping.Builder second = IndexMapping.newBuilder();
        second.addPropertiesBuilder().setName("a").setType(FieldType.LONG);
        second.addPropertiesBuilder().setName("ab").setType(FieldType.IP);
        FieldCatalog fields = new FieldCatalog(() -> List.of(first.build(), second.build()));
        for (int i = 0; i < 100; i++) {
            assertThat(List.of("a", "ab", "a.b", "a.b.c", "a.b.c.d"))
                    .map(fields::type)
                    .containsExactly(FieldType.OBJECT, FieldType.IP, null, FieldType.TEXT, FieldType.KEYWORD);
        }
    }
}
