package orders;

import io.leasehold.shedlock.LeaseLockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Refreshes a report, on one instance at a time. */
@Component
public class Reports {
  private static final String REFRESH =
      "MERGE INTO report i USING (VALUES (1, CAST(? AS BIGINT))) n (id, fence) ON i.id = n.id"
          + " WHEN MATCHED AND i.fence <= n.fence THEN UPDATE SET fence = n.fence"
          + " WHEN NOT MATCHED THEN INSERT VALUES (n.id, n.fence)";

  private final LeaseLockProvider locks;
  private final JdbcTemplate database;

  Reports(LeaseLockProvider locks, JdbcTemplate database) {
    this.locks = locks;
    this.database = database;
  }

  /**
   * The table rejects writes from a holder that has lost its lock to a later one. Work that reads
   * first must write its token before that.
   */
  @Scheduled(fixedDelay = 1000)
  @SchedulerLock(name = "report")
  public void refresh() {
    long token = locks.requireHeld("report");
    if (database.update(REFRESH, token) == 1) {
      System.out.println("refreshed, token " + token);
    }
  }

  @EventListener
  public void lead(OnGrantedEvent event) {
    System.out.println("leads as " + event.getRole());
  }

  @EventListener
  public void follow(OnRevokedEvent event) {
    System.out.println("leads no more as " + event.getRole());
  }
}
