package io.leasehold.core.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.member.MemberChange;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what the compiler cannot: a record that borrowed another's type would pass every switch.
 */
final class CommandTypesTest {
  @ParameterizedTest
  @ValueSource(classes = {Command.class, AuthChange.class, MemberChange.class, TxnOp.class})
  void eachRecordReturnsTheTypeOfItsName(Class<?> family) {
    assertThat(new ClassFileImporter().importClasses(family.getPermittedSubclasses()))
        .isNotEmpty()
        .allSatisfy(
            record ->
                assertThat(record.getMethod("type").getFieldAccesses())
                    .extracting(constant -> constant.getName().replace("_", ""))
                    .containsExactly(record.getSimpleName().toUpperCase(Locale.ROOT)));
  }
}
