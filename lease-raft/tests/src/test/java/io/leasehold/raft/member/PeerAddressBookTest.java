package io.leasehold.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.member.Membership;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.net.PeerRoutes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerAddressBookTest {
  private static final PeerAddress RAFT = new PeerAddress("first", 1);
  private static final PeerAddress CONFIGURED = new PeerAddress("configured", 2);
  private static final PeerAddress RECORDED = new PeerAddress("::1", 3);
  private static final PeerAddress ANNOUNCED = new PeerAddress("announced", 4);

  private List<MemberRecord> records = List.of();
  private PeerRoutes ways = PeerRoutes.DIRECT;
  private List<Membership> members = List.of();
  private final Roster roster =
      new Roster(
          MemberIdentity.ofInitialMember(ClusterIdentity.ofNew("t", Map.of("n1", RAFT)), "n1"),
          Map.of("n1", CONFIGURED),
          () -> members);
  private final PeerAddressBook book =
      new PeerAddressBook(
          Map.of("n1", CONFIGURED), roster, peer -> ways.toward(peer), () -> records);

  private void record(PeerAddress address) {
    records = List.of(new MemberRecord("n1", "id", List.of(), address.url()));
  }

  @Test
  void addressComesFromTheSettingsNotFromRaft() {
    assertThat(book.toward(RAFT)).isEqualTo(CONFIGURED);
    records = List.of(new MemberRecord("n1", "id", List.of()));
    book.notReached(RAFT, CONFIGURED);
    assertThat(book.toward(RAFT)).isEqualTo(CONFIGURED);
  }

  @Test
  void theFirstAddressOnRecordIsTriedAfterTheOneInTheSettings() {
    record(RAFT);
    assertThat(book.toward(RAFT)).isEqualTo(CONFIGURED);
    book.notReached(RAFT, CONFIGURED);
    assertThat(book.toward(RAFT)).isEqualTo(RAFT);
    record(RECORDED);
    assertThat(book.toward(RAFT)).isEqualTo(RECORDED);
    record(RAFT); // it has moved back
    assertThat(book.toward(RAFT)).isEqualTo(RAFT);
  }

  @Test
  void newestAddressIsTriedFirstAndOthersOnFailure() {
    record(RECORDED);
    assertThat(book.toward(RAFT)).isEqualTo(RECORDED);
    book.announced(RAFT, ANNOUNCED.url());
    assertThat(book.toward(RAFT)).isEqualTo(ANNOUNCED);
    book.notReached(RAFT, ANNOUNCED);
    assertThat(book.toward(RAFT)).isEqualTo(RECORDED);
    // Another connection that failed at the same address.
    book.notReached(RAFT, ANNOUNCED);
    assertThat(book.toward(RAFT)).isEqualTo(RECORDED);
    book.notReached(RAFT, RECORDED);
    assertThat(book.toward(RAFT)).isEqualTo(CONFIGURED);
    book.notReached(RAFT, CONFIGURED);
    assertThat(book.toward(RAFT)).isEqualTo(ANNOUNCED);
  }

  @Test
  void repeatedAddressChangesNothing() {
    book.announced(RAFT, ANNOUNCED.url());
    book.notReached(RAFT, ANNOUNCED);
    book.announced(RAFT, ANNOUNCED.url());
    assertThat(book.toward(RAFT)).isEqualTo(CONFIGURED);
  }

  @Test
  void theConfiguredAddressIsKeptHoweverOftenAMemberMoves() {
    for (int port = 100; port < 120; port++) {
      book.announced(RAFT, "http://moving:" + port);
    }
    for (int tries = 0; tries < 10 && !book.toward(RAFT).equals(CONFIGURED); tries++) {
      book.notReached(RAFT, book.toward(RAFT));
    }
    assertThat(book.toward(RAFT)).isEqualTo(CONFIGURED);
  }

  @Test
  void addressReportedByAThirdMemberIsTriedSecond() {
    record(RECORDED);
    assertThat(book.toward(RAFT)).isEqualTo(RECORDED);
    book.reported("n1", ANNOUNCED.url());
    assertThat(book.toward(RAFT)).isEqualTo(RECORDED);
    book.notReached(RAFT, RECORDED);
    assertThat(book.toward(RAFT)).isEqualTo(ANNOUNCED);
    // Reported again, it does not move up.
    book.notReached(RAFT, ANNOUNCED);
    book.reported("n1", ANNOUNCED.url());
    book.notReached(RAFT, CONFIGURED);
    assertThat(book.toward(RAFT)).isEqualTo(RECORDED);
  }

  @Test
  void onlyAnnouncedAndRecordedAddressesAreReportedToPeers() {
    assertThat(book.peerUrls()).isEmpty();
    book.reported("n1", "http://hearsay:5");
    assertThat(book.peerUrls()).isEmpty();
    record(RECORDED);
    assertThat(book.peerUrls()).containsExactly(Map.entry("n1", RECORDED.url()));
    book.announced(RAFT, ANNOUNCED.url());
    book.announced(RAFT, "nonsense");
    assertThat(book.peerUrls()).containsExactly(Map.entry("n1", ANNOUNCED.url()));
  }

  @Test
  void addedMemberUsesItsGivenAddressUntilItRegisters() {
    PeerAddress added = ClusterIdentity.raftAddressOf(9);
    assertThat(book.toward(added)).isEqualTo(added);
    members = List.of(added("", ANNOUNCED.url()));
    assertThat(book.toward(added)).isEqualTo(ANNOUNCED);
    members = List.of(added("", "http://corrected:7"));
    assertThat(book.toward(added)).isEqualTo(new PeerAddress("corrected", 7));
    members = List.of(added("n9", "http://corrected:7"));
    records = List.of(new MemberRecord("n9", "id", List.of(), RECORDED.url()));
    assertThat(book.toward(added)).isEqualTo(RECORDED);
    assertThat(book.peerUrls()).containsExactly(Map.entry("n9", RECORDED.url()));
  }

  private static Membership added(String name, String peerUrl) {
    return new Membership(
        9, name, ClusterIdentity.raftAddressOf(9).toString(), peerUrl, Membership.Role.JOINING, 0);
  }

  @Test
  void anAddressLeadsThroughItsTunnel() {
    ways = peer -> new PeerAddress("tunnel", peer.port() + 1000);
    assertThat(book.toward(RAFT)).isEqualTo(new PeerAddress("tunnel", 1002));
    record(RECORDED);
    assertThat(book.toward(RAFT)).isEqualTo(new PeerAddress("tunnel", 1003));
    book.notReached(RAFT, new PeerAddress("tunnel", 1003));
    assertThat(book.toward(RAFT)).isEqualTo(new PeerAddress("tunnel", 1002));
  }

  @Test
  void invalidAddressIsIgnored() {
    book.announced(RAFT, "http://no-port");
    book.announced(RAFT, "nonsense");
    book.reported("n1", "nonsense");
    book.reported("stranger", ANNOUNCED.url());
    assertThat(book.toward(RAFT)).isEqualTo(CONFIGURED);
  }
}
