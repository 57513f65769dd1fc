//! The recognized column headings: Chinese and English names, and the headings written by software that exports such
//! lists.

pub(crate) use crate::field::ColumnKind;
use std::{collections::HashMap, sync::LazyLock};

/// A recognized heading, and how clearly it names its field.
#[derive(Clone, Debug)]
pub(crate) struct Heading {
    pub(crate) text: String,
    pub(crate) field: ColumnKind,
    /// Whether lists also use this word for other things, as with `Item`, `S/N` or `批次`.
    pub(crate) is_vague: bool,
    /// Whether only a part of the heading is known.
    is_partial: bool,
    /// Whether its parts name different things, as in `Name (supplier)`.
    pub(crate) is_contradictory: bool,
    /// Whether it stands for a product's code in some lists and for its name in others.
    pub(crate) may_be_name: bool,
    /// Whether it may stand for any text, such as remarks.
    pub(crate) is_free_text: bool,
}

impl Heading {
    /// Recognizes a heading, with or without a unit in brackets or a translation.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        if text.len() > MAX_HEADING_BYTES {
            return None;
        }
        let whole = normalize(text);
        let (chinese, latin): (String, String) = whole.chars().partition(|c| !c.is_ascii());
        let parts = [whole.clone(), normalize(before_brackets(text)), chinese, latin];
        let (word, field) = parts.iter().find_map(|part| Some((part, find(part)?)))?;
        let is_partial = *word != whole;
        let is_other = |own: ColumnKind| {
            own != field && !(own.is_name() && field.is_name() || own.is_identifier() && field.is_identifier())
        };
        let mut others = parts.iter().cloned().chain(bracketed(text).map(normalize)).filter_map(|part| find(&part));
        let is_key = field.is_name() || field.is_identifier() || matches!(field, ColumnKind::Lot | ColumnKind::Serial);
        Some(Self {
            text: text.to_owned(),
            field,
            is_vague: parts.iter().filter(|part| find(part).is_some()).all(|part| is_vague(part)),
            is_partial,
            is_contradictory: is_partial && is_key && others.any(is_other),
            may_be_name: word == "product",
            is_free_text: word == "description",
        })
    }

    /// Returns a value that is greater for a clearer heading.
    pub(crate) const fn rank(&self) -> (bool, bool) {
        (!self.is_vague, !self.is_partial)
    }
}

impl ColumnKind {
    /// Looks up the field for a heading.
    pub(crate) fn from_heading(heading: &str) -> Option<Self> {
        Heading::parse(heading).map(|heading| heading.field)
    }
}

/// Returns the part of a heading before its brackets.
pub(crate) fn before_brackets(heading: &str) -> &str {
    heading.split(OPENING_BRACKETS).next().unwrap_or_default()
}

/// Returns the text in a heading's first brackets.
pub(crate) fn bracketed(heading: &str) -> Option<&str> {
    let (_, rest) = heading.split_once(OPENING_BRACKETS)?;
    rest.split([')', '）', ']', '】']).next().map(str::trim).filter(|text| !text.is_empty())
}

fn is_vague(normalized: &str) -> bool {
    VAGUE_HEADINGS.split_whitespace().any(|word| word == normalized)
}

/// Counts the cells that are recognized headings.
pub(crate) fn count<'a>(cells: impl Iterator<Item = &'a str>) -> usize {
    cells.filter(|cell| ColumnKind::from_heading(cell).is_some()).count()
}

/// Counts the known column headings in the first lines of `text`, whichever delimiter it uses.
pub(crate) fn count_in(text: &str) -> usize {
    let lines = text.split(['\n', '\r']).take(FIRST_LINES);
    count(lines.flat_map(|line| line.split(['\t', ';', ',', '|'])).map(|cell| cell.trim_matches('"')))
}

fn find(normalized: &str) -> Option<ColumnKind> {
    static FIELDS: LazyLock<HashMap<&str, ColumnKind>> = LazyLock::new(|| {
        HEADINGS.iter().flat_map(|(field, names)| names.split_whitespace().map(|name| (name, *field))).collect()
    });
    FIELDS.get(normalized).copied()
}

/// Reduces a heading to lowercase letters and digits: `Lot No.` becomes `lotno`.
pub(crate) fn normalize(heading: &str) -> String {
    heading.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

const OPENING_BRACKETS: [char; 4] = ['(', '（', '[', '【'];

/// The headings in [`HEADINGS`] that lists also use for something else.
const VAGUE_HEADINGS: &str = "code codes productcode productid product itemcode articlecode medicinecode drugcode \
    产品代码 产品编码 药品编码 药品代码 商品码 产品码 description itemdescription productdescription item article artikel generic \
    company producer labeler labeller 产家 dose dosage concentration 含量 剂量 packaging package pack packung 包装 包装单位 转换比 装量 \
    approval registrationnumber registrationno 批次 批次号 charge 有效期 效期 截止日期 有效日期 validuntil validto sn 系列号 串号";

const MAX_HEADING_BYTES: usize = 80;
const FIRST_LINES: usize = 30;

/// The recognized headings for each field, separated by spaces and in the form produced by [`normalize`].
const HEADINGS: &[(ColumnKind, &str)] = &[
    (
        ColumnKind::Code,
        "code codes packcode scan scans scannedcode datamatrix 2dcode 2dbarcode qrcode udi uniqueidentifier elementstring \
         gs1 epc sgtin tracecode traceabilitycode drugtracecode fullcode digitallink \
         追溯码 药品追溯码 药品追溯码信息 追溯码信息 商品追溯码 溯源码 药品溯源码 监管码 电子监管码 药品电子监管码 二维码 扫码 扫描码",
    ),
    (
        ColumnKind::Product,
        "gtin gtin14 gtin13 gtin8 gtincode gtinno gtinnumber ean ean13 eancode upc upccode ntin productcode productid product \
         itemcode itemgtin barcode barcodeno articlecode medicinecode drugcode jan jancode cip13 codecip13 \
         商品条码 商品条形码 条形码 条码 药品条码 药品条形码 国际条码 产品代码 产品编码 药品编码 药品代码 药品标识码 商品码 产品码 产品条码 包装条码",
    ),
    (ColumnKind::Pzn, "pzn pzn8 pharmazentralnummer"),
    (
        ColumnKind::NameZh,
        "namezh namechinese chinesename namecn 中文名 中文名称 药品通用名 通用名 通用名称 药品通用名称 药品名称 药品名 药名 品名 产品名称 产品名 名称 注册名称",
    ),
    (ColumnKind::NameEn, "nameen nameenglish englishname innname inn 英文名 英文名称 药品英文名"),
    (
        ColumnKind::Name,
        "name names medicine medicinename medication medicationname drug drugname productname description itemname item \
         article articlename genericname generic itemdescription productdescription bezeichnung artikel arzneimittel \
         dénomination denomination dénominationdumédicament",
    ),
    (
        ColumnKind::Holder,
        "holder manufacturer manufacturername maker mah marketingauthorisationholder marketingauthorizationholder company \
         producer supplierholder hersteller labeler labeller titulaire titulaires \
         生产企业 生产企业名称 生产厂家 生产厂商 生产单位 厂家 厂商 上市许可持有人 药品上市许可持有人 持有人 制造商 产家 药品企业",
    ),
    (
        ColumnKind::Form,
        "form dosageform pharmaceuticalform darreichungsform forme formepharmaceutique 剂型 药品剂型 注册剂型",
    ),
    (
        ColumnKind::Strength,
        "strength dose dosage concentration wirkstärke 规格 药品规格 规格型号 制剂规格 含量 剂量 注册规格",
    ),
    (
        ColumnKind::PackSize,
        "packsize packagesize packagingsize packaging package pack packung packungsgröße unitsperpack 包装 包装规格 包装数量 包装单位 转换比 装量 \
         最小包装数量 présentation presentation libellédelaprésentation",
    ),
    (
        ColumnKind::ApprovalNumber,
        "approvalnumber approvalno approval approvalnr licencenumber licensenumber marketingauthorisationnumber \
         registrationnumber registrationno ndanumber zulassungsnummer 批准文号 国药准字 国药准字号 注册证号 批准文号注册证号 药品批准文号",
    ),
    (ColumnKind::Atc, "atc atccode atc编码 atc代码"),
    (
        ColumnKind::MinCelsius,
        "mincelsius minc minf minfahrenheit mintempc mintempf mintemperaturec mintemperaturef mintemperature mintemp lowesttemperature lowestc 最低温度 最低储存温度",
    ),
    (
        ColumnKind::MaxCelsius,
        "maxcelsius maxc maxf maxfahrenheit maxtempc maxtempf maxtemperaturec maxtemperaturef maxtemperature maxtemp highesttemperature highestc 最高温度 最高储存温度",
    ),
    (ColumnKind::OutsideMinutes, "minutesoutside outsideminutes cumulativeminutes 超温分钟 允许超温分钟"),
    (
        ColumnKind::Lot,
        "lot lots lotno lotnr lotnumber lotcode batch batches batchno batchnr batchnumber batchcode batchlot lotbatch lotbatchno \
         charge chargennummer chargenbezeichnung chargennr chb lote lotto 批号 生产批号 产品批号 药品批号 批次 批次号 生产批次 批号批次",
    ),
    (
        ColumnKind::Expiry,
        "expiry expirydate expdate exp expires expireson expiration expirationdate expdt useby usebydate usebefore bestbefore \
         validuntil validto goodthrough verfall verfalldatum verfallsdatum haltbarbis verwendbarbis caducidad scadenza peremption \
         有效期至 有效期 有效期限 有效期到 有效期截止 有效期截止日期 有效日期 失效日期 失效期 到期日 到期日期 效期 截止日期 有效至",
    ),
    (
        ColumnKind::Serial,
        "serial serials serialno serialnr serialnumber serialnumbers serialcode sn sernr serno seriennummer packserial \
         序列号 系列号 序列码 产品序列号 药品序列号 包装序列号 串号",
    ),
    (
        ColumnKind::Status,
        "status state standing disposition packstatus serialstatus lotstatus batchstatus stockstatus qualitystatus qcstatus \
         状态 质量状态 库存状态 药品状态 码状态 追溯码状态",
    ),
    (
        ColumnKind::Other,
        "no nr row rownumber line lineno linenumber counter index count pos position qty quantity stock stockquantity amount price \
         unitprice total unit units uom note notes remark remarks comment comments date manufacturedate \
         manufacturingdate mfg mfgdate mfd productiondate packed supplier location shelf packs member issuer randomserials \
         序号 行号 编号 数量 库存 库存数量 入库数量 单价 价格 金额 合计 单位 备注 说明 生产日期 供应商 供货单位 货位 库位 日期 入库日期 商品名 盒数",
    ),
];

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    #[test]
    fn recognizes_headings_with_units_and_punctuation() {
        for (heading, field) in [
            ("GTIN", ColumnKind::Product),
            ("GTIN-14", ColumnKind::Product),
            ("Lot No.", ColumnKind::Lot),
            ("Batch/Lot", ColumnKind::Lot),
            ("批号 (Lot No.)", ColumnKind::Lot),
            ("有效期至 / EXP", ColumnKind::Expiry),
            ("EXP (YYYY-MM-DD)", ColumnKind::Expiry),
            ("Serial Number", ColumnKind::Serial),
            ("序列号", ColumnKind::Serial),
            ("序号", ColumnKind::Other),
            ("药品追溯码", ColumnKind::Code),
            ("商品条码(GTIN)", ColumnKind::Product),
            ("规格", ColumnKind::Strength),
            ("Name (Chinese)", ColumnKind::NameZh),
        ] {
            assert_eq!(ColumnKind::from_heading(heading), Some(field), "{heading}");
        }
        for text in ["", "HX1", "09504000059101", "2030-05-31", "Metformin", "Stock of May"] {
            assert_eq!(ColumnKind::from_heading(text), None, "{text}");
        }
    }

    #[test]
    fn no_heading_names_two_fields() {
        let mut known = BTreeMap::new();
        for (field, names) in HEADINGS {
            for name in names.split_whitespace() {
                assert_eq!(normalize(name), name);
                assert_eq!(known.insert(name, *field), None, "{name}");
            }
        }
        assert!(VAGUE_HEADINGS.split_whitespace().all(|name| known.contains_key(name)));
    }
}
