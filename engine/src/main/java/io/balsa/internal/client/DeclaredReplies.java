package io.balsa.internal.client;

import io.balsa.api.Command.Returns;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the type argument of {@link Returns} from the class of a command or query. Any thread. */
public final class DeclaredReplies {
    private static final ClassValue<Optional<Class<?>>> BY_CALL = new ClassValue<>() {
        @Override
        protected Optional<Class<?>> computeValue(Class<?> call) {
            return Optional.ofNullable(find(call, Map.of()));
        }
    };

    private DeclaredReplies() {}

    /** @throws IllegalArgumentException if the declaration names no class, so that a reply could not be checked */
    public static Class<?> of(Returns<?> call) {
        Class<?> reply = BY_CALL.get(call.getClass()).orElse(null);
        if (reply == null) {
            throw new IllegalArgumentException(call.getClass().getName()
                    + " must name the class of its reply, as in Returns<Long>, instead of a type variable");
        }
        return reply;
    }

    /**
     * The test kit's check. A null fits every declaration.
     *
     * @throws AssertionError if the call declares another reply
     */
    public static void check(@Nullable Object call, @Nullable Object reply) {
        if (call instanceof Returns<?>
                && reply != null
                && BY_CALL.get(call.getClass()).orElse(null) instanceof Class<?> declared
                && !declared.isInstance(reply)) {
            throw new AssertionError("for " + call.getClass().getSimpleName() + ", " + mismatch(declared, reply));
        }
    }

    public static String mismatch(Class<?> declared, Object reply) {
        return "the state machine returned " + reply.getClass().getSimpleName() + ", but the call declares Returns<"
                + declared.getSimpleName() + ">";
    }

    /** @param outer the classes of the type variables that {@code type} may use */
    private static @Nullable Class<?> find(Type type, Map<Type, Class<?>> outer) {
        Class<?> raw = classOf(type, outer);
        if (raw == null || !Returns.class.isAssignableFrom(raw)) {
            return null;
        }
        Map<Type, Class<?>> bound = new HashMap<>();
        Type[] arguments = type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
        for (int i = 0; i < arguments.length; i++) {
            if (classOf(arguments[i], outer) instanceof Class<?> argument) {
                bound.put(raw.getTypeParameters()[i], argument);
            }
        }
        if (raw == Returns.class) {
            return bound.get(raw.getTypeParameters()[0]);
        }
        List<Type> parents = new ArrayList<>(List.of(raw.getGenericInterfaces()));
        if (raw.getGenericSuperclass() instanceof Type superclass) {
            parents.add(superclass);
        }
        for (Type parent : parents) {
            if (find(parent, bound) instanceof Class<?> reply) {
                return reply;
            }
        }
        return null;
    }

    private static @Nullable Class<?> classOf(Type type, Map<Type, Class<?>> variables) {
        return switch (type) {
            case Class<?> plain -> plain;
            case ParameterizedType generic -> (Class<?>) generic.getRawType();
            default -> variables.get(type);
        };
    }
}
