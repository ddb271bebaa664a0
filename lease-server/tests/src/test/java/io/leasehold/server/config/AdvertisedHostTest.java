package io.leasehold.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AdvertisedHostTest {
  @Test
  void theInterfaceOfTheDefaultRouteIsFound() {
    String header =
        "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT";
    String net = "docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0";
    String half = "tun0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000080\t0\t0\t0";
    String all = "eth1\t00000000\t0101A8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0";
    assertThat(AdvertisedHost.defaultInterface(List.of(header, net, half, all))).isEqualTo("eth1");
    assertThat(AdvertisedHost.defaultInterface(List.of(header, net, half))).isNull();
    assertThat(AdvertisedHost.defaultInterface(List.of())).isNull();
  }

  @Test
  void theFirstAddressThatOthersCanUseIsChosen() throws Exception {
    List<InetAddress> addresses =
        addresses(
            "127.0.0.1", "::1", "169.254.0.5", "fe80::1", "192.0.2.7", "2001:db8::7", "192.0.2.8");
    assertThat(AdvertisedHost.choose(addresses, false)).isEqualTo("192.0.2.7");
    assertThat(AdvertisedHost.choose(addresses, true)).isEqualTo("2001:db8:0:0:0:0:0:7");
    assertThat(AdvertisedHost.choose(addresses("::1", "192.0.2.7", "192.0.2.8"), true))
        .isEqualTo("192.0.2.7");
  }

  @Test
  void localhostIsAdvertisedWithoutAnExternalAddress() throws Exception {
    assertThat(AdvertisedHost.choose(addresses("127.0.0.1", "::1"), false)).isEqualTo("localhost");
    assertThat(AdvertisedHost.choose(List.of(), true)).isEqualTo("localhost");
  }

  private static List<InetAddress> addresses(String... literals) throws UnknownHostException {
    List<InetAddress> addresses = new ArrayList<>();
    for (String literal : literals) {
      addresses.add(InetAddress.getByName(literal));
    }
    return addresses;
  }
}
