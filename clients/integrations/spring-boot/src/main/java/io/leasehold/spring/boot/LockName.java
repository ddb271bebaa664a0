package io.leasehold.spring.boot;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.util.ClassUtils;

/** Computes one lock name of a {@link Locked} method from the method's arguments. Immutable. */
final class LockName {
  /** Matches {@code {id}}, {@code %s}, and a {@code #id} that does not continue a word. */
  private static final Pattern OTHER_TEMPLATE =
      Pattern.compile("\\{.*}|%[sd]\\b|(?<!\\p{Alnum})#[\\p{Alpha}_]");

  /** Matches the result of {@link Object#toString}, also of a part or behind a proxy. */
  private static final Pattern DEFAULT_TEXT =
      Pattern.compile("(\\b\\p{Upper}|\\[)[\\w$;/.]*@\\p{XDigit}{1,8}(?![\\w.-])");

  private final String template;
  private final Method method;
  private final List<Expression> parts;

  /** The position of the argument that each variable stands for. */
  private final Map<String, Integer> variables = new HashMap<>();

  /**
   * @param template the name, with its placeholders resolved
   * @throws IllegalStateException if the template cannot mean what it seems to
   */
  LockName(String template, Method method) {
    this.template = template;
    this.method = method;
    String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method);
    for (int i = 0; i < method.getParameterCount(); i++) {
      variables.putIfAbsent("p" + i, i);
      variables.putIfAbsent("a" + i, i);
      if (names != null && i < names.length) {
        variables.put(names[i], i);
      }
    }
    parts = parse();
    for (Expression part : parts) {
      if (part instanceof SpelExpression spel) {
        requireVariableFirst(spel.getAST());
        requireKnownVariables(spel.getAST());
      } else {
        requirePlain(part.getExpressionString());
      }
    }
  }

  private List<Expression> parse() {
    if (template.isBlank()) {
      throw refusal("is empty");
    }
    try {
      Expression whole =
          new SpelExpressionParser().parseExpression(template, ParserContext.TEMPLATE_EXPRESSION);
      return whole instanceof CompositeStringExpression composite
          ? List.of(composite.getExpressions())
          : List.of(whole);
    } catch (ParseException e) {
      throw refusal("is not a valid template: " + e.getSimpleMessage());
    }
  }

  private void requirePlain(String text) {
    if (OTHER_TEMPLATE.matcher(text).find()
        || variables.keySet().stream()
            .anyMatch(name -> text.matches(".*#" + Pattern.quote(name) + "\\b.*"))) {
      throw refusal(
          "would be one lock for all calls. Insert an argument as in \"order-#{#id}\", or quote plain text as in \"#{'{id}'}\"");
    }
  }

  private void requireVariableFirst(SpelNode node) {
    SpelNode first = node instanceof CompoundExpression ? node.getChild(0) : node;
    if (first instanceof PropertyOrFieldReference property) {
      throw refusal(
          "needs #"
              + property.getName()
              + " instead of "
              + property.getName()
              + ", to name an argument");
    }
  }

  private void requireKnownVariables(SpelNode node) {
    String text = node.toStringAST();
    if (node instanceof BeanReference) {
      throw refusal("cannot refer to the bean " + text + "; use a property, as in ${app.region}");
    }
    if (node instanceof VariableReference
        && !text.equals("#this")
        && !variables.containsKey(text.substring(1))) {
      throw refusal(
          "uses "
              + text
              + ", which is no parameter. Check the name, and compile with -parameters, or use #p0 for the first argument");
    }
    for (int i = 0; i < node.getChildCount(); i++) {
      requireKnownVariables(node.getChild(i));
    }
  }

  private IllegalStateException refusal(String problem) {
    return new IllegalStateException(describe(problem));
  }

  private String describe(String problem) {
    return "@Locked on "
        + ClassUtils.getQualifiedMethodName(method)
        + ": the name \""
        + template
        + "\" "
        + problem;
  }

  String template() {
    return template;
  }

  /**
   * Returns the name for one call. The arguments become text, and are never evaluated.
   *
   * @throws IllegalArgumentException if a value does not identify anything
   */
  String of(@Nullable Object[] arguments) {
    StringBuilder name = new StringBuilder();
    for (Expression part : parts) {
      name.append(
          part instanceof SpelExpression spel
              ? text(spel.getAST(), stateOf(arguments))
              : part.getExpressionString());
    }
    return name.toString();
  }

  private ExpressionState stateOf(@Nullable Object[] arguments) {
    StandardEvaluationContext context = new StandardEvaluationContext();
    variables.forEach((name, position) -> context.setVariable(name, arguments[position]));
    return new ExpressionState(context);
  }

  @CanIgnoreReturnValue
  private String text(SpelNode node, ExpressionState state) {
    if (node instanceof OpPlus) {
      // A concatenation would hide such values in its result.
      for (int i = 0; i < node.getChildCount(); i++) {
        text(node.getChild(i), state);
      }
    }
    Object value = node.getValue(state);
    if (value == null || value.equals(Optional.empty())) {
      throw new IllegalArgumentException(
          describe("needs " + node.toStringAST() + ", which is null"));
    }
    if (value instanceof Collection<?>
        || value instanceof Map<?, ?>
        || value.getClass().isArray()) {
      throw new IllegalArgumentException(
          describe(
              "needs one value for "
                  + node.toStringAST()
                  + "; lock each element with LeaseLocks.withLocks"));
    }
    String text = value.toString();
    if (!(value instanceof CharSequence) && DEFAULT_TEXT.matcher(text).find()) {
      throw new IllegalArgumentException(
          describe(
              "cannot use "
                  + node.toStringAST()
                  + ", whose default toString differs for each object: "
                  + text
                  + ". Use its ID"));
    }
    return text;
  }
}
