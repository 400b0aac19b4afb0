package io.diagon.coordinator.core.access.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.security.SecurityResource;
import io.diagon.protocol.security.SecurityState;
import java.util.List;
import org.junit.jupiter.api.Test;

class BuiltInResourcesTest {
    @Test
    void aDefinitionFromBeforeItsNameWasReservedStaysTheUsers() {
        String name = "manage_data_streams";
        SecurityResource own =
                ResourceKind.ACTION_GROUPS.change(name, new Resource.ActionGroup(List.of("own"), "", ""));
        SecuritySnapshot upgraded = new SecuritySnapshot(
                SecurityState.newBuilder().addResources(own).build());

        assertThat(upgraded.expand(List.of(name))).containsOnly(name, "own");
        assertThat(upgraded.isBuiltIn(ResourceKind.ACTION_GROUPS, name)).isFalse();
        SecurityStore.checkRestore(new SecuritySnapshot(SecurityState.getDefaultInstance()), List.of(own));
    }
}
