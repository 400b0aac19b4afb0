package io.diagon.datanode.lifecycle.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlobScrubTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusedRepairIsNoDamageIfAnotherCopyHasMadeIt(boolean otherCopyRepairs) {
        BlobScrub.Storage storage = new BlobScrub.Storage() {
            private boolean isIntact;

            @Override
            public void rewrite(List<ViewFile> files) {
                isIntact = otherCopyRepairs;
                throw new SearchException(ErrorCode.REPOSITORY, "another writer has changed it");
            }

            @Override
            public String recorded() {
                return "blob#0+10";
            }

            @Override
            public Optional<ShardView> readManifest(String name) {
                return savedManifest(name).filter(_ -> isIntact);
            }

            @Override
            public Optional<ShardView> savedManifest(String name) {
                return Optional.of(ShardView.getDefaultInstance());
            }

            @Override
            public Set<ViewFile> missing(List<ViewFile> files) {
                return Set.of();
            }

            @Override
            public boolean isIntactInRepository(ViewFile file) {
                return isIntact;
            }

            @Override
            public boolean isIntactOnDisk(ViewFile file) {
                return true;
            }

            @Override
            public boolean isRemote(ViewFile file) {
                return false;
            }
        };

        assertThat(new BlobScrub(storage, storage.recorded()).run(_ -> true).isWhole())
                .isEqualTo(otherCopyRepairs);
    }
}
