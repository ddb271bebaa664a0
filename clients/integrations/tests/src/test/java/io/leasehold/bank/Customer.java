package io.leasehold.bank;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** Maps an attribute without {@code equals}, which Hibernate regards as always changed. */
@Entity
class Customer {
  @Id long id;

  @Convert(converter = NotesConverter.class)
  StringBuilder notes = new StringBuilder();

  static class NotesConverter implements AttributeConverter<StringBuilder, String> {
    @Override
    public String convertToDatabaseColumn(StringBuilder notes) {
      return notes.toString();
    }

    @Override
    public StringBuilder convertToEntityAttribute(String column) {
      return new StringBuilder(column);
    }
  }
}
