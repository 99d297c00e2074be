package io.balsa.typed.internal.json;

import io.balsa.typed.internal.model.StoredNames;
import java.time.Duration;
import java.time.temporal.Temporal;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/** Reads dates and durations only from text, as they are written. Jackson would also take a number or list that another type stored. */
public final class TextualTimes extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> plain) {
        Class<?> type = bean.getBeanClass();
        return Temporal.class.isAssignableFrom(type) || type == Duration.class ? new OnlyText(plain) : plain;
    }

    private static final class OnlyText extends DelegatingDeserializer {
        OnlyText(ValueDeserializer<?> plain) {
            super(plain);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> plain) {
            return new OnlyText(plain);
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            ValueDeserializer<?> strict = super.createContextual(context, property);
            boolean mayBeNumeric = property != null
                    && property.getMember() != null
                    && StoredNames.hasCustomLayout(property.getMember().getDeclaringClass());
            return mayBeNumeric ? strict.getDelegatee() : strict;
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            return parser.hasToken(JsonToken.VALUE_STRING)
                    ? super.deserialize(parser, context)
                    : context.handleUnexpectedToken(handledType(), parser);
        }
    }
}
