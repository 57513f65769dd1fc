//! The words by which medicines' names are compared. The lists are incomplete, and spaces separate their words.

use std::sync::LazyLock;

/// Returns a lower-case name with the standard name of its substance, if it has a superseded or a national one.
pub fn with_standard_name(name: &str) -> Option<String> {
    let (second, standard) = SECOND_NAMES.iter().find(|(second, _)| name.contains(second))?;
    Some(name.replace(second, standard))
}

/// Returns true if a word is the second name of one substance. 先锋霉素 names a whole class.
pub(super) fn is_second_name(word: &str) -> bool {
    word != "先锋霉素" && SECOND_NAMES.iter().any(|(second, _)| word == *second)
}

pub(super) fn has_ending(word: &str, endings: &str) -> bool {
    endings.split(' ').any(|ending| word.ends_with(ending))
}

/// Groups of dosage forms that staff do not confuse with each other.
pub const FORM_GROUPS: [&str; 6] = [
    "片 胶囊 丸 錠 膠囊 tablet capsule",
    "注射 针 输液 injection infusion",
    "颗粒 冲剂 混悬 口服液 口服溶液 糖浆 granules syrup",
    "乳膏 软膏 凝胶 cream ointment",
    "滴眼 眼药水 ophthalmic",
    "吸入 气雾 inhal",
];
/// Dosage forms that follow a substance.
pub(super) const FORMS: &str = "片 胶囊 软胶囊 注射 针 輸液 输液 颗粒 口服 缓释 控释 肠溶 分散 咀嚼 滴 乳膏 软膏 糖浆 混悬 干混悬 丸 錠 \
    膜衣 膠囊 眼膏 凝胶 泡腾 含片 粉针 冻干 气雾 喷雾 溶液 冲剂";
/// Signs of a dosage form that may also be part of a substance.
pub(super) const OTHER_FORMS: &str = "剂 劑 液 膏 散 栓 贴 酊 疫苗";
pub(super) const PREFIXES: &str =
    "国采 集采 复方 盐酸 硫酸氢 硫酸 磷酸 醋酸 马来酸 苯磺酸 甲磺酸 酒石酸 琥珀酸 枸橼酸 富马酸 氢溴酸";
pub(super) const COMMON_WORDS: &str =
    "sodium potassium calcium magnesium sterile compound tablet tablets capsule capsules injection";
pub(super) const UNITS: &str = "mg g ml l mcg ug iu 毫克 克 毫升 片 粒 支 袋 瓶 盒";
pub(super) const ROUTES: [&str; 2] = ["注射用", "吸入用"];
pub(super) const VITAMINS: [&str; 6] = ["维生素", "維生素", "維他命", "vitamin", "vit", "维"];
/// The solutions in which other substances are infused.
pub(super) const VEHICLES: [&str; 2] = ["氯化钠", "葡萄糖"];
pub(super) const CHINESE_ENDINGS: &str = "钠 钾 钙 镁 酸 酯 醇 酚 酮 胺 碱 唑 嗪 啶 胍 脲 苷 酶 肽 铂 铵 霉素 环素 岛素 腺素 肝素 萄糖 波糖 \
    西林 匹林 他汀 沙坦 普利 地平 洛尔 沙星 洛芬 格雷 替丁 卡因 西泮 唑仑 米松 尼松 单抗 替尼 沙班 列汀 列净 司琼 培南 洛韦 他韦 \
    卡韦 他定 西汀 昔布 塞米 太尼 吗啡 溴索 蛋白";
pub(super) const LATIN_ENDINGS: &str = "statin sartan pril dipine olol azole oxacin cillin mycin micin cycline profen fenac coxib grel \
    tidine tadine tirizine azepam zolam methasone nisone nisolone mab tinib xaban parin farin formin gliptin gliflozin \
    setron penem clovir oxetine triptan semide thiazide lukast terol platin taxel insulin cetamol minophen morphine codone";
/// Endings that most generic names have, and some brands.
pub(super) const CHEMICAL_ENDINGS: &str =
    "ol ole in ine one ide ate ite il yl an ane am en ene ir ib ac ium ime ose ase acid";

/// Pairs of a second and a standard name. A name comes before those that it contains.
static SECOND_NAMES: LazyLock<Vec<(&str, &str)>> = LazyLock::new(|| {
    let pairs = "羟氨苄青霉素=阿莫西林 氨苄青霉素=氨苄西林 苄青霉素=青霉素 头孢三嗪=头孢曲松 先锋霉素=头孢 环丙氟哌酸=环丙沙星 \
        氟哌酸=诺氟沙星 氟嗪酸=氧氟沙星 氯洁霉素=克林霉素 洁霉素=林可霉素 强力霉素=多西环素 丁胺卡那=阿米卡星 表阿霉素=表柔比星 \
        阿霉素=多柔比星 甲氰咪胍=西咪替丁 病毒唑=利巴韦林 止血芳酸=氨甲苯酸 止血环酸=氨甲环酸 硝苯吡啶=硝苯地平 \
        乙酰水杨酸=阿司匹林 乙胺碘呋酮=胺碘酮 抗坏血酸=维生素c 安体舒通=螺内酯 鲁米那=苯巴比妥 醋氨酚=对乙酰氨基酚 \
        扑热息痛=对乙酰氨基酚 呋喃苯胺酸=呋塞米 巯甲丙脯酸=卡托普利 异丙酚=丙泊酚 氟美松=地塞米松 \
        acetaminophen=paracetamol albuterol=salbutamol amoxycillin=amoxicillin beclomethasone=beclometasone \
        bendrofluazide=bendroflumethiazide cephalexin=cefalexin cyclosporine=ciclosporin epinephrine=adrenaline \
        frusemide=furosemide glyburide=glibenclamide lignocaine=lidocaine meperidine=pethidine mesalamine=mesalazine \
        rifampin=rifampicin torsemide=torasemide acyclovir=aciclovir";
    pairs.split(' ').filter_map(|pair| pair.split_once('=')).collect()
});
