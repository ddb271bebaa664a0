package io.leasehold.client.internal.grpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.StatusOr;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Repeats the lookup of a name without the JVM's cache, whose default of 30 seconds can outlast all
 * addresses in a rollout.
 *
 * <p>A library cannot turn that cache off for one name. However, DNS ignores letter case and the
 * cache does not, so each second has a spelling of its own. One lookup at a time.
 */
final class FreshLookups {
  /** With six letters, a spelling recurs only after the cache has dropped it. */
  private static final int SPELLINGS = 63;

  private boolean hasLookedUp;
  private boolean resolverIgnoresCase;

  StatusOr<List<EquivalentAddressGroup>> find(NameLookup.Source source, long nowNanos) {
    String host = source.host();
    boolean isIpv6 = host.contains(":");
    String spelling = hasLookedUp && !isIpv6 && !isCacheConfigured() ? spell(host, nowNanos) : host;
    if (!spelling.equals(host)) {
      StatusOr<List<EquivalentAddressGroup>> answer = source.query().apply(spelling);
      resolverIgnoresCase |= answer.hasValue();
      if (resolverIgnoresCase) {
        return answer;
      }
    }
    hasLookedUp = true;
    return source.query().apply(host);
  }

  private static boolean isCacheConfigured() {
    return Security.getProperty("networkaddress.cache.ttl") != null
        || System.getProperty("sun.net.inetaddr.ttl") != null;
  }

  private static String spell(String host, long nowNanos) {
    int capitals = 1 + Math.floorMod(TimeUnit.NANOSECONDS.toSeconds(nowNanos), SPELLINGS);
    char[] letters = host.toLowerCase(Locale.ROOT).toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (letters[i] >= 'a' && letters[i] <= 'z') {
        if (capitals % 2 == 1) {
          letters[i] = Character.toUpperCase(letters[i]);
        }
        capitals /= 2;
      }
    }
    return new String(letters);
  }
}
