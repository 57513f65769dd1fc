/** A well-formed language tag, in lower case. */
export declare class Locale {
    constructor(tag: string);
    toString(): string;
}
/** The long form of a UTC date, in Chinese or else in American English. */
export declare class DateTimeFormat {
    constructor(tag: string);
    format(date: Date): string;
}
