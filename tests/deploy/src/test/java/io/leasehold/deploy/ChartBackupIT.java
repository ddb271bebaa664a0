package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the procedures of backup-kubernetes.md by running the commands of that page. */
@Tag("long")
@Timeout(900)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the pods listen on several loopback addresses")
final class ChartBackupIT extends ChartFixture {
  private static final String PAGE = "backup-kubernetes.md";

  @Test
  void aScheduledBackupRestoresASecuredClusterThatHasLostAVolume() throws Exception {
    createRootPassword();
    createCertificate();
    shell(INSTALL + "--set backup.keep=2" + AUTH + TLS);
    awaitRollout(3);
    connectWithTls();
    assertNeedsLogin();
    leasectl("put key kept");

    follow(PAGE, "backup.enabled=true");
    Path backups = kubelet.claim("leasehold-backups");
    Path oldest = Files.createFile(backups.resolve("leasehold-20200101T000000Z.db"));
    Path older = Files.createFile(backups.resolve("leasehold-20200102T000000Z.db"));
    Path foreign = Files.createFile(backups.resolve("leasehold-1-20200101T000000Z.db"));
    follow(PAGE, "kubectl create job");
    assertThat(oldest).doesNotExist();
    assertThat(older).exists();
    assertThat(foreign).exists();
    leasectl("put key lost");
    follow(PAGE, "backup.reader=true");

    assertThatThrownBy(() -> follow(PAGE, "snapshot restore"))
        .hasMessageContaining("the member is running");
    assertThatThrownBy(() -> follow(PAGE, "clusterToken=leasehold"))
        .hasMessageContaining("mode=stopped first");
    fail("leasehold-1");
    follow(PAGE, "mode=stopped");
    shell("kubectl delete pvc/data-leasehold-1");
    kubelet.down.clear();
    follow(PAGE, "clusterToken=leasehold");
    follow(PAGE, "snapshot restore");
    follow(PAGE, "mode=running");
    follow(PAGE, "rm -rf former");
    assertNeedsLogin();
    assertServes(3);
  }

  @Test
  void aSurvivorRecoversFromALostMajority() {
    install();
    assertThat(leasectl("get key")).endsWith("kept\n");
    kubelet.down.addAll(List.of("leasehold-1", "leasehold-2"));
    shell("kubectl delete {pvc/data-,pod/}leasehold-{1,2}");
    kubelet.down.clear();
    await("the quorum is lost", () -> readyPods() == 0);

    follow(PAGE, "mode=stopped");
    assertThat(follow(PAGE, "leasectl recover")).contains("Nothing was changed");
    follow(PAGE, "--dry-run=false");
    follow(PAGE, "mode=running");
    awaitLog("leasehold-1", "is a voter");
    awaitLog("leasehold-2", "is a voter");
    follow(PAGE, "rm -rf former");
    assertServes(3);
  }

  @Test
  void volumesGrowWithoutARestart() throws Exception {
    shell(
        """
        kubectl create -f - <<EOF
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: growing}
        provisioner: leasehold.io/none
        allowVolumeExpansion: true
        EOF
        %s --set persistence.storageClassName=growing --wait
        kubectl patch pvc data-leasehold-{0,1,2} --subresource=status -p '{"status": {"phase": "Bound"}}'
        """
            .formatted(INSTALL));
    String listPods = "kubectl get pods -o jsonpath='{.items[*].metadata.uid}'";
    String pods = shell(listPods);
    follow(PAGE, "--cascade=orphan");
    awaitRollout(3);
    assertThat(shell(listPods)).isEqualTo(pods);
    assertThat(kubelet.get("persistentvolumeclaims").findValuesAsText("storage"))
        .containsExactly("16Gi", "16Gi", "16Gi");
    assertThat(kubelet.get(SET).findValuesAsText("storage")).containsExactly("16Gi");
  }
}
